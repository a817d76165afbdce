package grid

import "reflect"

// PushType declares a message that the server sends to clients without a request.
type PushType struct {
	Kind Kind
	Name string       // such as "chat.message"
	To   string       // who receives it, for the manual
	Body reflect.Type // the struct that it encodes
}

// PushOf returns the declaration of a push whose body is a T.
func PushOf[T any](kind Kind, name, to string) PushType {
	return PushType{kind, name, to, reflect.TypeFor[T]()}
}
