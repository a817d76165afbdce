package lua

import (
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/lua/sandbox"
)

// scriptError describes a failed Lua call. It copies the message and code out of the Lua error
// value. That value may be a table shared with other calls, which is unsafe to read once the call
// has ended.
type scriptError struct {
	message string       // the message for the client, without file and line
	code    fault.Code   // OK unless the script raised {message, code}
	at      string       // where the error was raised, as file:line
	trace   string       // the Lua stack, innermost call first
	user    grid.ID      // zero if no player made the call
	stopped error        // the limit that ended the call, if any
	refusal *fault.Error // set if the client can safely retry the call
}

var (
	line  = regexp.MustCompile(`(?i)[^:\s<][^:\n]*\.lua:\d+`)
	place = regexp.MustCompile(`(?i)^([^:\n]+\.lua:\d+): `)
)

// newScriptError extracts the message, code, position and stack trace from the error of a Lua call.
// The caller argument may be nil.
func newScriptError(err error, caller *grid.Caller) *scriptError {
	e := &scriptError{message: err.Error()}
	if caller != nil && !caller.Server {
		e.user = caller.User
	}
	if stopped, ok := errors.AsType[*sandbox.Stopped](err); ok {
		e.trace, e.stopped = stopped.Trace, stopped
	} else if raised, ok := errors.AsType[*glua.ApiError](err); ok {
		e.trace, e.message = raised.StackTrace, messageOf(raised.Object)
		if t, ok := raised.Object.(*glua.LTable); ok {
			e.code = fault.Internal
			code, _ := t.RawGetInt(2).(glua.LNumber)
			if code >= 1 && code <= glua.LNumber(fault.Unauthenticated) {
				e.code = fault.Code(code)
			}
		}
	}
	e.at = line.FindString(e.trace)
	if found := place.FindStringSubmatch(e.message); found != nil && e.code == fault.OK {
		e.at, e.message = found[1], e.message[len(found[0]):]
	}
	e.trace = moduleFrames(e.trace)
	return e
}

// messageOf returns the message of a Lua error, which was raised as error(text) or error({text,
// code}).
func messageOf(raised glua.LValue) string {
	if t, ok := raised.(*glua.LTable); ok {
		return glua.LVAsString(t.RawGetInt(1))
	}
	return raised.String()
}

// moduleFrames condenses a Lua traceback to one line, keeping only the frames in Lua files.
func moduleFrames(traceback string) string {
	var frames []string
	for frame := range strings.Lines(traceback) {
		if frame = strings.TrimSpace(frame); place.MatchString(frame) || frame == "..." {
			frame, _, _ = strings.Cut(frame, ": in function <") // anonymous: keep only file:line
			frames = append(frames, frame)
		}
	}
	return strings.Join(frames, " < ")
}

func (e *scriptError) Error() string {
	if e.at == "" {
		return e.message
	}
	return e.at + ": " + e.message
}

func (e *scriptError) Unwrap() error { return e.stopped }

// LogValue implements slog.LogValuer, so that logging the error also shows the user and the Lua
// stack trace.
func (e *scriptError) LogValue() slog.Value {
	text := e.Error() + "; trace: " + e.trace
	if e.user != (grid.ID{}) {
		text += "; user: " + e.user.String()
	}
	return slog.StringValue(text)
}

// Fail logs the error of a script function, and returns the error to send to the client. An error
// raised as {message, code} is not logged, because it means that the script rejected the request on
// purpose.
func (r *Runtime) Fail(function string, err error) error {
	e, ok := errors.AsType[*scriptError](err)
	if !ok {
		e = &scriptError{message: err.Error()}
	}
	if r.options.Failed != nil {
		r.options.Failed(r.modules.Explain(e))
	}
	if e.refusal != nil {
		return e.refusal
	}
	if e.code != fault.OK && e.message != "" {
		return thrown(e.code, e.message)
	}
	log := r.options.Log.With("function", function, "at", e.at, "trace", e.trace)
	if e.user != (grid.ID{}) {
		log = log.With("user", e.user.String())
	}
	if e.code != fault.OK {
		log.Warn("a script raised a table without a message: use error({text, code})")
		return thrown(e.code, "")
	}
	log.Warn("a script failed", "error", e.Error())
	return thrown(fault.Internal, e.message)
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

// Explain converts a script error to a Failure. It looks up function names in the source code,
// because gopher-lua has no name for a function that was called from Go or by a tail call.
func (m *Modules) Explain(err error) *Failure {
	e, ok := errors.AsType[*scriptError](err)
	if !ok {
		e = newScriptError(err, nil)
	}
	f := &Failure{Message: e.message, Text: e.Error()}
	if e.code != fault.OK {
		f.Text += fmt.Sprintf(" (code %d)", e.code)
	}
	for frame := range strings.SplitSeq(e.trace, " < ") {
		at := line.FindString(frame)
		file, digits, _ := strings.Cut(at, ":")
		if analysis := m.analyses[source.ModuleName(file)]; analysis != nil {
			number, _ := strconv.Atoi(digits)
			if name := analysis.FunctionAt(number); name != "" {
				at += " in function " + name
			}
		}
		if at != "" {
			f.Trace = append(f.Trace, at)
		}
	}
	return f
}
