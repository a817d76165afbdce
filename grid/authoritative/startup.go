package authoritative

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

// The id of a match that was created while the modules were loading begins with a hash of that
// call, and ends with startupMark. Every host can read both, so they need no field in the record.
const (
	callHashBytes = 4
	startupMark   = "\x5a\x7e\x10\xbb"
)

type startupKey struct{}

// Startup identifies the calls of Create during one load of the modules, so that they can be
// recognised in the next load. The zero value is ready for concurrent use.
type Startup struct {
	mu    sync.Mutex
	calls map[CreateRequest]int
}

// Context returns the context for a call. A closure of the game spares its match, because no code
// would create it again.
func (s *Startup) Context(ctx context.Context, r CreateRequest) context.Context {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.calls == nil {
		s.calls = map[CreateRequest]int{}
	}
	s.calls[r]++
	hash := grid.MarkOf(fmt.Appendf(nil, "%q %q %d", r.Module, r.Params, s.calls[r]))
	return context.WithValue(ctx, startupKey{}, hash)
}

// markStartup marks an id if ctx comes from Startup.Context.
func markStartup(ctx context.Context, id grid.ID) grid.ID {
	if hash, is := ctx.Value(startupKey{}).(uint32); is {
		binary.BigEndian.PutUint32(id[:], hash)
		copy(id[len(id)-len(startupMark):], startupMark)
	}
	return id
}

// IsFromStartup reports whether the modules have created a match while they were loading. Such a
// match, for example a lobby, may never end by itself.
func IsFromStartup(id grid.ID) bool { return string(id[len(id)-len(startupMark):]) == startupMark }

// isGameClosed reports whether players are refused for maintenance.
func (h *Host) isGameClosed() bool {
	if h.Closure == nil {
		return false
	}
	_, starts := h.Closure()
	return starts != 0 && h.Clock.Micros() >= starts
}

// createdEarlier is the error for a new match in whose place an existing one is returned.
type createdEarlier struct{ id grid.ID }

func (e createdEarlier) Error() string { return "an earlier load has created " + match.Name(e.id) }

// checkNotCreatedEarlier looks for an endless match that the same call has created in an earlier
// load. Each deploy and restart would otherwise add a copy that never ends.
func (l *loop) checkNotCreatedEarlier() error {
	own := l.record.ID
	isEndless := l.rules.HasEmptyTime && l.rules.EmptyTime == Forever && l.keeper.interval > 0
	if !isEndless || !IsFromStartup(own) {
		return nil
	}
	ctx, cancel := context.WithTimeout(l.host.ctx, commandTimeout)
	defer cancel()
	server := grid.Caller{Server: true}
	var first grid.ID // the directory lists matches in the order of their ids
	copy(first[:], own[:callHashBytes])
	page, err := call.Do(ctx, l.host.slots(), server, match.List,
		&directory.Search{Cursor: first[:], Authoritative: new(true)})
	if err != nil {
		return err
	}
	for _, e := range page.Entries {
		isSameCall := bytes.HasPrefix(e.ID[:], own[:callHashBytes]) && e.Module == l.record.Module
		if !isSameCall || !IsFromStartup(e.ID) {
			continue
		}
		// The directory learns only a moment later that a match has ended.
		_, err := call.Do(ctx, l.host.slots(), server, Get, &GetRequest{e.ID})
		if err == nil {
			return createdEarlier{e.ID}
		}
		if fault.CodeOf(err) != fault.NotFound {
			return err
		}
	}
	return nil
}
