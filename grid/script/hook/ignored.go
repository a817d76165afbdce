package hook

import (
	"log/slog"
	"sync"
)

// ignored logs what a before hook causes to be left out of a request. An error would reject
// requests that work, because one hook serves all transports. Each subject is logged once per
// deploy. A nil *ignored logs nothing.
type ignored struct {
	log    *slog.Logger
	name   string   // of the request
	logged sync.Map // by subject; Nakama's message limits their number
}

func (i *ignored) warn(subject, message string) {
	if i == nil {
		return
	}
	if _, repeated := i.logged.LoadOrStore(subject, true); !repeated {
		i.log.Warn(message, "function", "before "+i.name, "field", subject)
	}
}

// noteStages reports that dropStages has removed a client's wider queries.
func (i *ignored) noteStages() {
	i.warn("keep_wider", "a hook discards the client's wider queries: set keep_wider to true "+
		"to keep them, or to false to confirm this")
}

// noteField reports a field that did not reach the binary request.
func (i *ignored) noteField(path string) {
	i.warn(path, "a hook sets a field that has no effect in the binary protocol")
}

// addedFields returns the paths, such as "record.metadata", of the fields that only now has.
func addedFields(m members, was, now tree) (paths []string) {
	for name, value := range now {
		inner, isTree := value.(tree)
		if isTree && m[name].fields != nil {
			for _, path := range addedFields(m[name].fields, as[tree](was[name]), inner) {
				paths = append(paths, name+"."+path)
			}
		} else if was[name] == nil {
			paths = append(paths, name)
		}
	}
	return paths
}
