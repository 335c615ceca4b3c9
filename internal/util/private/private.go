// Package private lets raftsim's packages share data through a public type, without adding an exported field or method
// to that type.
package private

// Field holds a value. A public struct embeds it through an unexported alias.
type Field[T any] struct{ value T }

// field is promoted to the embedding struct, and only this package can call it.
func (f *Field[T]) field() *T { return &f.value }

// Of returns the address of the value in a struct that embeds a Field.
func Of[T any](holder interface{ field() *T }) *T { return holder.field() }

// In returns the value in a struct that embeds a Field of that type, or else the zero value.
func In[T any](holder any) (value T) {
	if h, ok := holder.(interface{ field() *T }); ok {
		value = *h.field()
	}
	return value
}

// Value returns a field's value. Unlike [Of], it makes no dynamic call.
func Value[T any](f Field[T]) T { return f.value }
