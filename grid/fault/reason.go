package fault

import "cmp"

// ReasonLevel is the feature level from which replicas store an error's reason.
const ReasonLevel = 4

// Define returns an error that code can recognise with errors.Is, even after it has crossed the
// network. The reason identifies it and must never change.
func Define(c Code, reason, format string, args ...any) *Error {
	e := New(c, format, args...)
	e.Reason = reason
	return e
}

// Formerly records the message that earlier releases have for an error from Define, and returns e.
// It allows rewording an error that replicas store.
func (e *Error) Formerly(message string) *Error {
	e.former = message
	return e
}

// Is reports whether e is the same error as target. An error that has no reason, such as one from a
// node of an earlier release, is compared by its code and message.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	switch {
	case !ok || e == nil || t == nil:
		return false
	case e.Reason != "" && t.Reason != "":
		return e.Reason == t.Reason
	}
	return e.Code == t.Code && (e.Message == t.Message || t.former != "" && e.Message == t.former)
}

// AtLevel returns the error as every replica must store it at the given feature level, whichever
// release the replica runs.
func (e *Error) AtLevel(level uint64) *Error {
	if level >= ReasonLevel || e.Reason == "" {
		return e
	}
	old := *e
	old.Message, old.Reason = cmp.Or(e.former, e.Message), ""
	return &old
}
