package lua

import (
	"errors"
	"regexp"
	"strconv"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/lua/sandbox"
)

var (
	line  = regexp.MustCompile(`(?i)[^:\s<][^:\n]*\.lua:\d+`)
	place = regexp.MustCompile(`(?i)^([^:\n]+\.lua:\d+): `)
)

// errorOf extracts the message, code, position and stack trace from the error of a Lua call. The
// raised value may be a table shared with other calls, which is unsafe to read after the call.
func (m *modules) errorOf(err error) *script.Error {
	e, trace := &script.Error{Message: err.Error()}, ""
	if stopped, ok := errors.AsType[*sandbox.Stopped](err); ok {
		trace, e.Stopped = stopped.Trace, stopped
	} else if raised, ok := errors.AsType[*glua.ApiError](err); ok {
		trace, e.Message = raised.StackTrace, messageOf(raised.Object)
		if t, ok := raised.Object.(*glua.LTable); ok {
			code, _ := t.RawGetInt(2).(glua.LNumber)
			e.SetCode(float64(code))
		}
	}
	e.At, e.Trace = line.FindString(trace), moduleFrames(trace)
	if found := place.FindStringSubmatch(e.Message); found != nil && e.Code == fault.OK {
		e.At, e.Message = found[1], e.Message[len(found[0]):]
	}
	e.NamedTrace = func() []string { return m.nameFrames(e.Trace) }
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

// moduleFrames returns the frames of a Lua traceback that are in Lua files.
func moduleFrames(traceback string) (frames []string) {
	for frame := range strings.Lines(traceback) {
		if frame = strings.TrimSpace(frame); place.MatchString(frame) || frame == "..." {
			frame, _, _ = strings.Cut(frame, ": in function <") // anonymous: keep only file:line
			frames = append(frames, frame)
		}
	}
	return frames
}

// nameFrames looks up each frame's function name in the source code, because gopher-lua has no name
// for a function that was called from Go or by a tail call.
func (m *modules) nameFrames(frames []string) (named []string) {
	for _, frame := range frames {
		at := line.FindString(frame)
		file, digits, _ := strings.Cut(at, ":")
		if analysis := m.analyses[source.ModuleName(file)]; analysis != nil {
			number, _ := strconv.Atoi(digits)
			if name := analysis.FunctionAt(number); name != "" {
				at += " in function " + name
			}
		}
		if at != "" {
			named = append(named, at)
		}
	}
	return named
}
