package envelope

import (
	"strconv"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// Nakama's socket error codes.
const (
	codeFailed       = 0
	codeUnrecognised = 1
	codeMissing      = 2
	codeBadInput     = 3
	codeNoMatch      = 4
	codeRejected     = 5
	codeNoFunction   = 6
	codeFunction     = 7 // a script failed or rejected the request
)

// failure is Nakama's socket error message.
type failure struct {
	Code    int               `json:"code,omitempty" pb:"1"`
	Message string            `json:"message" pb:"2"`
	Context map[string]string `json:"context,omitempty" pb:"3"`
	cause   error             // the original error, if any
	of      fault.Code        // its code
	thrown  bool              // raised by a script
}

func badInput(text string) *failure { return &failure{Code: codeBadInput, Message: text} }

func (f *failure) isMute() bool {
	return f.cause != nil && fault.Of(f.cause).Reason == "chat.muted"
}

// losesData reports whether the sender of match data gets an error for this failure. Games often
// send a few messages after a match has ended, and Nakama ignores those too.
func (f *failure) losesData() bool {
	return f.of != fault.PermissionDenied && f.of != fault.NotFound
}

// droppedInputs converts a match.DroppedEvent to a Nakama error.
func droppedInputs(e *match.DroppedEvent) *failure {
	return &failure{Message: strconv.Itoa(e.Count) + " messages were dropped, because too many " +
		"were waiting for the match's next tick: send less, or raise match_inputs_max"}
}

// failureOf converts the body of an error frame to a Nakama error.
func failureOf(body []byte) *failure {
	in := pack.NewCursor(body)
	e, err := fault.Decode(&in)
	if err != nil {
		e = fault.Of(err)
	}
	f := &failure{Code: codeFailed, Message: e.Message, cause: e, of: e.Code}
	switch e.Code {
	case fault.Unimplemented:
		f.Code = codeUnrecognised
	case fault.InvalidArgument, fault.OutOfRange:
		f.Code = codeBadInput
	}
	if f.thrown = e.Thrown; e.Thrown {
		f.Code = codeFunction
	}
	if e.Retry > 0 || e.Unknown {
		f.Context = make(map[string]string)
	}
	if e.Retry > 0 {
		f.Context["retry_ms"] = strconv.FormatInt(e.Retry.Milliseconds(), 10)
	}
	if e.Unknown { // the request may have taken effect
		f.Context["unknown"] = "true"
	}
	return f
}
