package nk

import (
	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/event/custom"
)

func (m *Module) events() map[string]lua.LGFunction {
	return map[string]lua.LGFunction{"event": m.event}
}

// event puts an event into the stream: name, properties, timestamp, external.
func (m *Module) event(l *lua.LState) int {
	r := &custom.Request{Name: l.CheckString(1), Properties: make(map[string]string)}
	if r.Name == "" {
		l.ArgError(1, "expects name string")
	}
	if properties := l.OptTable(2, nil); properties != nil {
		properties.ForEach(func(name, value lua.LValue) {
			switch {
			case name.Type() != lua.LTString:
				l.ArgError(2, "properties keys must be strings")
			case value.Type() != lua.LTString:
				l.ArgError(2, "properties values must be strings")
			case len(r.Properties) == custom.PropertiesMax:
				l.ArgError(2, "too many properties")
			}
			r.Properties[name.String()] = value.String()
		})
	}
	const notSaid, latest = -1, 1 << 40 // beyond what the operation takes, and within µs
	if seconds := l.OptInt64(3, notSaid); seconds > 0 {
		r.Timestamp = min(seconds, latest) * 1_000_000
	} else if seconds != notSaid {
		l.ArgError(3, "timestamp must be numeric UTC seconds when provided")
	}
	must(m, l, "failed to send event", custom.Publish, r)
	return 0
}
