package fault

// Define returns an error that code can recognise with errors.Is, even after it has crossed the
// network. The reason identifies it and must never change.
func Define(c Code, reason, format string, args ...any) *Error {
	e := New(c, format, args...)
	e.Reason = reason
	return e
}

// Is reports whether e is the same error as target. An error that has no reason is compared by its
// code and message.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	switch {
	case !ok || e == nil || t == nil:
		return false
	case e.Reason != "" && t.Reason != "":
		return e.Reason == t.Reason
	}
	return e.Code == t.Code && e.Message == t.Message
}
