package deploy

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
)

const (
	// reportedFor is how long a node still reports files as in use after their last match has left,
	// or after a restart. It covers the time until the match's next node reports them.
	reportedFor = time.Minute
	// loadAttempts is how often a node tries to load an earlier version. InitModule may read
	// storage, which can fail for a moment during the failover that has moved the match.
	loadAttempts = 5
	fetchDelay   = 100 * time.Millisecond // before retrying to fetch an earlier version
)

// OpenMatch loads a match module and returns its handler. It can be used as an authoritative.Open
// function. A new match gets the active version. A resumed one gets the version that has saved it,
// or the active one if that is unknown or gone.
func (n *Node) OpenMatch(
	module string, id grid.ID, d authoritative.Dispatcher,
) (authoritative.Handler, error) {
	if ctx, code := authoritative.SavedCode(d); code.Checksum != "" {
		// Loading takes time, during which an operator who lists the version must see the match.
		authoritative.SetOrigin(d, authoritative.Origin{Module: module, Checksum: code.Checksum,
			Version: func() uint64 { return code.Version }, Active: n.activeCode})
		r, err := n.holdCode(ctx, code)
		if err == nil {
			return n.openHeld(r, module, id, d)
		}
		if ctx.Err() != nil {
			return nil, err
		}
	}
	r := n.starting.Load() // modules that are still loading may create a match in run_once
	if v := n.current.Load(); v != nil && (r == nil || v.runtime.HasMatch(module)) {
		r = v.runtime
	}
	if r == nil {
		return nil, fault.New(fault.NotFound, "there is no module %q: the node runs none", module)
	}
	if !r.HasScriptMatch(module) { // a deploy does not replace a Go module's matches
		return r.OpenMatch(module, id, d)
	}
	n.held.add(r)
	return n.openHeld(r, module, id, d)
}

// openHeld opens a match, which releases the caller's hold on the runtime when it leaves the node.
func (n *Node) openHeld(
	r *script.Runtime, module string, id grid.ID, d authoritative.Dispatcher,
) (authoritative.Handler, error) {
	checksum := r.Host.Checksum
	authoritative.SetOrigin(d, authoritative.Origin{Module: module, Checksum: checksum,
		Version: r.Version, Active: n.activeCode,
		Release: func() { n.held.release(r, n.options.Clock.Micros()) }})
	return r.OpenMatch(module, id, d)
}

// activeCode returns the code that new matches get, or zero if the node runs none.
func (n *Node) activeCode() authoritative.Code {
	v := n.current.Load()
	if v == nil {
		return authoritative.Code{}
	}
	return authoritative.Code{Checksum: v.checksum, Version: v.number}
}

// holdCode returns a held runtime for a saved match, and loads it if no other match here has it.
func (n *Node) holdCode(ctx context.Context, code authoritative.Code) (*script.Runtime, error) {
	if v := n.current.Load(); v != nil && hasCode(v.runtime, code) {
		n.held.add(v.runtime)
		return v.runtime, nil
	}
	if r := n.held.share(code); r != nil {
		return r, nil
	}
	select {
	case n.loader.turn <- struct{}{}:
		defer func() { <-n.loader.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if r := n.held.share(code); r != nil { // another match has loaded it in the meantime
		return r, nil
	}
	maps.DeleteFunc(n.loader.failed,
		func(_ authoritative.Code, at int64) bool { return n.since(at) > retryDelay })
	if _, failed := n.loader.failed[code]; failed {
		return nil, errNoCode
	}
	r, err := n.loadEarlier(ctx, code)
	if err == nil {
		n.log.Info("loaded an earlier version for its matches", "version", r.Version())
		n.held.add(r)
	} else if ctx.Err() == nil {
		n.log.Warn("the matches of an earlier version resume with the active one",
			"version", code.Version, "reason", err)
		n.loader.failed[code] = n.options.Clock.Micros()
	}
	return r, err
}

// hasCode reports whether a runtime has the given code. The number must match too, because the same
// files can be deployed twice, and a match's writes record the number.
func hasCode(r *script.Runtime, code authoritative.Code) bool {
	return r.Host.Checksum == code.Checksum && (code.Version == 0 || code.Version == r.Version())
}

// loader lets one match at a time load an earlier version, so that the others can share it.
type loader struct {
	turn chan struct{} // a lock that a stopping node need not wait for
	// failed holds when each version was found to be unavailable. It is guarded by turn.
	failed map[authoritative.Code]int64
}

var errNoCode = errors.New("the cluster no longer keeps its files")

// loadEarlier loads the code of a saved match, without the side effects of its startup code.
func (n *Node) loadEarlier(ctx context.Context, code authoritative.Code) (*script.Runtime, error) {
	number, archive, err := n.awaitArchive(ctx, code.Checksum)
	if err != nil {
		return nil, err
	}
	if code.Version != 0 {
		number = code.Version
	}
	modules, err := n.options.Languages.Unpack(archive)
	if err != nil {
		return nil, err
	}
	for attempt := 1; ; attempt++ {
		r := n.engine.NewForMatches(modules)
		r.SetVersion(number)
		r.Host.Checksum = code.Checksum
		err := r.StartForMatches(n.services, n)
		if err == nil {
			return r, nil
		}
		if attempt == loadAttempts || clock.Sleep(ctx, n.options.Clock, pollEvery) != nil {
			return nil, err
		}
	}
}

// awaitArchive returns the files with a checksum, and their newest number. It waits while the
// modules' slot is unavailable, because a match that has changed its code cannot go back.
func (n *Node) awaitArchive(ctx context.Context, checksum string) (uint64, []byte, error) {
	for {
		attempt, cancel := context.WithTimeout(ctx, transferMax)
		number, archive, err := n.modules.Find(attempt, checksum)
		cancel()
		if fault.CodeOf(err) == fault.NotFound {
			return 0, nil, errNoCode
		}
		if err == nil {
			return number, archive, nil
		}
		if err := clock.Sleep(ctx, n.options.Clock, fetchDelay); err != nil {
			return 0, nil, err
		}
	}
}

// held tracks the runtimes of this node's matches. It is the only reference to an earlier version
// besides the matches themselves, so that version is freed with its last match.
type held struct {
	mu       sync.Mutex
	matches  map[*script.Runtime]int
	released map[string]int64 // when a match last left, by checksum
}

func (h *held) add(r *script.Runtime) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.matches[r]++
}

// share holds and returns a runtime that already runs matches with the given code, or returns nil.
func (h *held) share(code authoritative.Code) *script.Runtime {
	h.mu.Lock()
	defer h.mu.Unlock()
	for r := range h.matches {
		if hasCode(r, code) {
			h.matches[r]++
			return r
		}
	}
	return nil
}

func (h *held) release(r *script.Runtime, now int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.matches[r]--
	if h.matches[r] == 0 {
		delete(h.matches, r)
	}
	h.released[r.Host.Checksum] = now
}

// inherit keeps reporting the files that the node had in use before its restart.
func (h *held) inherit(checksums []string, now int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, checksum := range checksums {
		h.released[checksum] = now
	}
}

// inUse returns the sorted checksums of the files that the cluster should keep for this node.
func (h *held) inUse(now int64) []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.released,
		func(_ string, at int64) bool { return now-at > reportedFor.Microseconds() })
	all := slices.Collect(maps.Keys(h.released))
	for r := range h.matches {
		all = append(all, r.Host.Checksum)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
