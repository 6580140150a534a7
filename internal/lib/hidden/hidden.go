// Package hidden gives a public struct a field that only the packages of this repository can read.
//
// An unexported field is visible in one package, and an exported one is part of the API. A struct that embeds a [Field]
// gets an unexported method of this package instead, which only [Of] can call.
package hidden

// Field holds a value for the struct that embeds it. Embed it by an unexported alias, so that it adds no name to the API.
type Field[T any] struct{ value T }

// New returns a Field with a value.
func New[T any](value T) Field[T] { return Field[T]{value} }

func (f *Field[T]) get() T { return f.value }

// Of returns the value of the [Field] that a struct embeds.
func Of[T any](owner interface{ get() T }) T { return owner.get() }
