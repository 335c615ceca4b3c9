package serverfile

// Required reports whether the file says how to decode the messages, so that a failure to do so is an error.
// wire.proto does not count, because it may serve only the client.
func (w *Wire) Required() bool {
	named := 0
	// determinism: the count does not depend on the order
	for _, f := range w.Fields {
		if f.Name.Text != "none" {
			named++
		}
	}
	return !w.None && (named > 0 || w.Decoder.Line > 0 || w.KeyLog != nil)
}
