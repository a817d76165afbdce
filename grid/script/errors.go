package script

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// ErrModules is returned when a call needs a new VM, and the modules fail to load in that VM.
var ErrModules = fault.New(fault.Internal, "the server's modules failed: see the server log")

// Error describes a failed script call. It holds no script values, so it can outlive the call.
type Error struct {
	Message    string     // the message for the client, without file and line
	Code       fault.Code // OK unless the script raised the error with a code
	OwnCode    int32      // the script's code if it is not one of gRPC's; Code is then Internal
	At         string     // where the error was raised, as file:line
	Trace      []string   // the script's stack, innermost call first
	Stopped    error      // the limit that ended the call, if any
	OverBudget bool       // the call used too much CPU time or memory
	// NamedTrace, if set, returns a more readable Trace that is too costly to build for each error.
	NamedTrace func() []string

	user    grid.ID      // zero if no player made the call
	refusal *fault.Error // set if the client can safely retry the call
}

// SetCode records the error code that a script chose. An invalid code becomes Internal.
func (e *Error) SetCode(n float64) {
	if e.Code = fault.Internal; n >= 1 && n <= float64(fault.Unauthenticated) {
		e.Code = fault.Code(n)
	} else if n >= 1 && n <= math.MaxInt32 {
		e.OwnCode = int32(n)
	}
}

func errorOf(err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	return &Error{Message: err.Error()}
}

func (e *Error) Error() string {
	if e.At == "" {
		return e.Message
	}
	return e.At + ": " + e.Message
}

func (e *Error) Unwrap() error { return e.Stopped }

// LogValue implements slog.LogValuer, so that logging the error also shows the user and the stack
// trace.
func (e *Error) LogValue() slog.Value {
	text := e.Error() + "; trace: " + strings.Join(e.Trace, " < ")
	if e.user != (grid.ID{}) {
		text += "; user: " + e.user.String()
	}
	return slog.StringValue(text)
}

// Fail logs the error of a script function, and returns the error to send to the client. An error
// raised with a code is not logged, because it means that the script rejected the request on
// purpose.
func (r *Runtime) Fail(function string, err error) error {
	e := errorOf(err)
	if r.options.Failed != nil {
		r.options.Failed(Explain(e))
	}
	if e.refusal != nil {
		return e.refusal
	}
	if e.Code != fault.OK && e.Message != "" {
		return &fault.Error{Code: e.Code, OwnCode: e.OwnCode, Message: e.Message, Thrown: true}
	}
	log := r.options.Log.With("function", function, "at", e.At,
		"trace", strings.Join(e.Trace, " < "))
	if e.user != (grid.ID{}) {
		log = log.With("user", e.user.String())
	}
	if e.Code != fault.OK {
		log.Warn("a script raised a table without a message: use error({text, code})")
		return thrown(e.Code, "")
	}
	log.Warn("a script failed", "error", e.Error())
	if r.options.ErrorTraces {
		return thrown(fault.Internal, Explain(e).Error())
	}
	return thrown(fault.Internal, e.Message)
}

func thrown(code fault.Code, text string) error {
	return &fault.Error{Code: code, Message: text, Thrown: true}
}

// Failure describes a script error to the module's author. It includes details, such as the stack
// trace, that are not sent to clients.
type Failure struct {
	Message string   // the raised message, without file and line
	Text    string   // the message with its file, line and code
	Trace   []string // "file:line in function name" for each call, innermost first
}

func (f *Failure) Error() string {
	return strings.Join(append([]string{f.Text}, f.Trace...), "\n  at ")
}

// Explain converts a script error to a Failure.
func Explain(err error) *Failure {
	e := errorOf(err)
	f := &Failure{Message: e.Message, Text: e.Error(), Trace: e.Trace}
	if e.Code != fault.OK {
		f.Text += fmt.Sprintf(" (code %d)", e.Code)
	}
	if e.NamedTrace != nil {
		f.Trace = e.NamedTrace()
	}
	return f
}
