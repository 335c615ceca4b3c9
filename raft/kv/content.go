package kv

// content is the value of a key. Writes reuse its buffer, so a write-heavy store allocates little.
type content struct {
	bytes []byte
	// text caches bytes as a string until the next write, so repeated reads share one copy.
	text string
}

// String returns the value.
func (c *content) String() string {
	if c.text == "" {
		c.text = string(c.bytes)
	}
	return c.text
}

// set replaces the value with a copy of b.
func (c *content) set(b []byte) {
	// A short value must not pin the buffer of a long one.
	if cap(c.bytes) < len(b) || cap(c.bytes) > 2*len(b)+leastContent {
		c.bytes = make([]byte, len(b))
	}
	c.bytes = append(c.bytes[:0], b...)
	c.text = ""
}

// leastContent is the spare capacity, in bytes, that is not worth freeing.
const leastContent = 64

// add appends b to the value.
func (c *content) add(b []byte) {
	c.bytes = append(c.bytes, b...)
	c.text = ""
}
