package jsonform

import (
	"reflect"

	"github.com/thronggrid/throng/grid/fault"
)

// The values of the tag input. They mark the fields of requests whose zero value has a wide effect,
// and so must not come from a mistake.
const (
	// Required marks a field whose zero value resets something, so it must be given.
	Required = "required"
	// NonEmpty marks a list or string that narrows a request. It may be omitted, but not be empty.
	NonEmpty = "nonempty"
)

// CheckInput checks a member's parsed value, which is nil if it is missing, against its input tag.
func (m *Member) CheckInput(tree any) *FieldError {
	list, isList := tree.([]any)
	isEmpty := tree == "" || isList && len(list) == 0
	switch rule := m.Tag.Get("input"); {
	case rule == Required && tree == nil:
		return &FieldError{text: "this field is required"}
	case rule == NonEmpty && isEmpty:
		return &FieldError{text: "this field must not be empty: give a value, or omit it"}
	}
	return nil
}

// unencoded is a request with fields that its binary encoding omits, so no decoder can check them.
type unencoded interface{ CheckUnencoded() error }

// checkInputs checks a struct that has been read from the given members.
func (f *Form) checkInputs(read reflect.Value, all object) *FieldError {
	for i := range f.Members {
		m := &f.Members[i]
		if wrong := m.CheckInput(all[m.Name]); wrong != nil {
			return wrong.In("." + m.Name)
		}
	}
	if r, is := reflect.TypeAssert[unencoded](read.Addr()); is {
		if err := r.CheckUnencoded(); err != nil {
			return &FieldError{text: fault.Of(err).Message}
		}
	}
	return nil
}
