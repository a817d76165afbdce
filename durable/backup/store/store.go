// Package store keeps backup files in a directory or an S3 bucket.
//
// A scheduled backup is named after its time and its cluster; see Name. Files with other names are
// never listed. Save creates the marker NAME.unfinished first, and NAME.verified once the stored
// copy has been read back. If the store allows deletion, it then removes both in that order. A
// backup that is missing damaged periods keeps the marker NAME.gaps, with one line for each.
//
// # Invariants
//
//	I1  A backup does not count while NAME.unfinished is its only marker, so a crash never leaves
//	    a partial or unverified file that looks like a good one.
//	I2  Every method returns when its context ends, or after StallTimeout without progress,
//	    even if the file system or the server hangs.
//	I3  Errors never contain credentials.
//
// A Store is safe for concurrent use, and makes one call to its directory or server at a time.
// Backups are streamed: an upload to S3 holds PartBytes in memory.
package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

const (
	// StallTimeout is how long a call to a store may make no progress.
	StallTimeout = 2 * time.Minute
	// SkewMax is how far in the future a backup may be dated. Later ones were taken with a wrong
	// clock.
	SkewMax = time.Minute
	// cleanupTimeout is how long a failed Save tries to remove its files. It is short because a
	// stopping node waits for it.
	cleanupTimeout = 2 * time.Second

	// Extension ends the name of every backup in a store.
	Extension  = ".throng"
	unfinished = ".unfinished"
	verified   = ".verified"
	withGaps   = ".gaps"
	timeLayout = "20060102T150405Z"
)

// ErrRetained means that a file cannot be deleted yet.
var ErrRetained = errors.New("the bucket's retention lock protects it")

var errStalled = fmt.Errorf("no progress for %v", StallTimeout)

// files is a flat set of files. A file appears only when put has stored all of it. abort discards
// what an interrupted put has left. abort and remove succeed if there is nothing to delete.
// list may report a file twice.
type files interface {
	list(ctx context.Context, each func(name string, bytes int64)) error
	put(ctx context.Context, name string, r io.Reader) error
	get(ctx context.Context, name string) (io.ReadCloser, error)
	abort(ctx context.Context, name string) error
	remove(ctx context.Context, name string) error
	locate(name string) string
}

// Store is a directory or a prefix in an S3 bucket.
type Store struct {
	files files
	clock clock.Clock
	busy  chan struct{} // held during each call to files
}

// Open returns the store at a directory's path or an s3:// URL. It does not access the store.
func Open(location string, c clock.Clock) (s *Store, err error) {
	s = &Store{files: &directory{path: location}, clock: c, busy: make(chan struct{}, 1)}
	if IsURL(location) {
		s.files, err = openBucket(location, c)
	}
	return s, err
}

// Locate returns the path or URL of a file in the store, or of the store itself if name is empty.
func (s *Store) Locate(name string) string { return s.files.locate(name) }

// Entry describes a scheduled backup.
type Entry struct {
	Name       string
	Taken      time.Time // when the backup began, rounded down to a second
	Cluster    string    // the ID of the cluster or single node that took it
	Bytes      int64
	Unfinished bool // it is being written, or was interrupted
	HasGaps    bool // see Store.Gaps
}

// Name returns the file name of a scheduled backup. Names sort by time.
func Name(taken time.Time, cluster grid.ID) string {
	return taken.UTC().Format(timeLayout) + "-" + cluster.String() + Extension
}

var scheduledName = regexp.MustCompile(
	`^((\d{8}T\d{6}Z)-([0-9a-f-]{36})\.throng)(\.unfinished|\.verified|\.gaps)?$`)

// List returns the scheduled backups of all clusters, oldest first.
func (s *Store) List(ctx context.Context) ([]Entry, error) {
	found := map[string]Entry{}
	has := map[string]bool{}
	err := s.call(ctx, "list", "", func(ctx context.Context, progress func()) error {
		return s.files.list(ctx, func(name string, bytes int64) {
			progress()
			m := scheduledName.FindStringSubmatch(name)
			if m == nil {
				return
			}
			if taken, err := time.Parse(timeLayout, m[2]); err == nil {
				has[name] = true
				backup := m[1] // the name without a marker's suffix
				isUnverified := has[backup+unfinished] && !has[backup+verified]
				found[backup] = Entry{Name: backup, Taken: taken, Cluster: m[3],
					Bytes:      max(found[backup].Bytes, bytes),
					HasGaps:    has[backup+withGaps],
					Unfinished: !has[backup] || isUnverified}
			}
		})
	})
	if err != nil {
		return nil, err
	}
	return slices.SortedFunc(maps.Values(found),
		func(a, b Entry) int { return cmp.Compare(a.Name, b.Name) }), nil
}

// Save stores the output of write under a new name, and passes the stored copy to verify. If
// anything fails, it tries to remove the file again. write must return when its context ends.
func (s *Store) Save(
	ctx context.Context, name string,
	write func(context.Context, io.Writer) error, verify func(io.Reader) error,
) error {
	empty := func(context.Context, io.Writer) error { return nil }
	err := s.put(ctx, name+unfinished, empty)
	if err == nil {
		err = s.put(ctx, name, write)
	}
	if err == nil {
		err = s.Read(ctx, name, verify)
	}
	if err == nil {
		err = s.put(ctx, name+verified, empty)
	}
	if err == nil {
		_ = s.removeMarkers(ctx, name) // Remove tries again
		return nil
	}
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), s.clock, cleanupTimeout)
	defer cancel()
	_ = s.Remove(ctx, Entry{Name: name, Unfinished: true}) // if this fails too, the marker stays
	return err
}

// Discard removes the backups whose names begin with a prefix, including unfinished ones.
func (s *Store) Discard(ctx context.Context, prefix string) error {
	var names []string
	err := s.call(ctx, "list", "", func(ctx context.Context, progress func()) error {
		return s.files.list(ctx, func(name string, _ int64) {
			progress()
			if strings.HasPrefix(name, prefix) {
				names = append(names, name)
			}
		})
	})
	if err != nil {
		return err
	}
	slices.Sort(names) // a backup goes before its markers, or an unfinished one could look finished
	for _, name := range names {
		if backup, isMarker := strings.CutSuffix(name, unfinished); isMarker {
			err = cmp.Or(err, s.abort(ctx, backup))
		}
		err = cmp.Or(err, s.remove(ctx, name))
	}
	return err
}

func (s *Store) put(
	ctx context.Context, name string, write func(context.Context, io.Writer) error,
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r, w := io.Pipe()
	written := make(chan struct{})
	go func() {
		defer close(written)
		err := write(ctx, w)
		if err != nil {
			cancel(err)
		}
		w.CloseWithError(err)
	}()
	err := s.call(ctx, "write", name, func(ctx context.Context, progress func()) error {
		return s.files.put(ctx, name, io.TeeReader(r, notifier(progress)))
	})
	cancel(err)
	r.CloseWithError(err)
	<-written
	return err
}

// Read passes the contents of a file to read. An error of the store is returned by the reader.
func (s *Store) Read(ctx context.Context, name string, read func(io.Reader) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r, w := io.Pipe()
	defer r.Close()
	go func() {
		w.CloseWithError(s.call(ctx, "", name, func(ctx context.Context, progress func()) error {
			from, err := s.files.get(ctx, name)
			if err != nil {
				return err
			}
			defer from.Close()
			_, err = io.Copy(w, io.TeeReader(from, notifier(progress)))
			return err
		}))
	}()
	return read(r)
}

// Remove deletes a backup, whether or not it is finished.
func (s *Store) Remove(ctx context.Context, e Entry) error {
	err := s.remove(ctx, e.Name)
	if err == nil && e.Unfinished {
		err = s.abort(ctx, e.Name)
	}
	if err == nil && e.HasGaps {
		err = s.remove(ctx, e.Name+withGaps)
	}
	if err != nil {
		return err
	}
	return s.removeMarkers(ctx, e.Name) // last, or an unfinished backup could look finished
}

func (s *Store) abort(ctx context.Context, name string) error {
	return s.call(ctx, "clean up", name,
		func(ctx context.Context, _ func()) error { return s.files.abort(ctx, name) })
}

// removeMarkers removes NAME.verified last. A crash in between would otherwise leave only
// NAME.unfinished, and a good backup would be pruned.
func (s *Store) removeMarkers(ctx context.Context, name string) error {
	if err := s.remove(ctx, name+unfinished); err != nil {
		return err
	}
	return s.remove(ctx, name+verified)
}

func (s *Store) remove(ctx context.Context, name string) error {
	return s.call(ctx, "remove", name,
		func(ctx context.Context, _ func()) error { return s.files.remove(ctx, name) })
}

// call runs f on another goroutine, because a hung file system ignores contexts. Later calls wait
// for an abandoned one, so that goroutines cannot pile up and a removal cannot overtake a write.
func (s *Store) call(
	ctx context.Context, verb, name string, f func(ctx context.Context, progress func()) error,
) (err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := s.clock.AfterFunc(StallTimeout, func() { cancel(errStalled) })
	defer stall.Stop()
	done := make(chan error, 1)
	select {
	case s.busy <- struct{}{}:
		go func() {
			defer func() { <-s.busy }()
			done <- f(ctx, func() { stall.Reset(StallTimeout) })
		}()
	case <-ctx.Done():
	}
	select {
	case err = <-done:
	case <-ctx.Done():
	}
	// The cause comes first, because the S3 client ends a cancelled listing without an error.
	if err = cmp.Or(context.Cause(ctx), err); err == nil || verb == "" {
		return err
	}
	return fmt.Errorf("%s %s: %w", verb, s.Locate(name), err)
}

// notifier is a writer that calls a function and discards the data.
type notifier func()

func (f notifier) Write(b []byte) (int, error) {
	f()
	return len(b), nil
}

// Latest returns the newest finished backup. It fails if there are backups of several clusters,
// because the newest may then be from a node that lost its disk and started again with no data.
// It also fails if only some backups are dated in the future, because a clock was then wrong, and
// the dates do not tell which is the newest.
func (s *Store) Latest(ctx context.Context) (latest Entry, err error) {
	entries, err := s.List(ctx)
	if err != nil {
		return latest, err
	}
	newest := map[string]string{}
	for _, e := range entries {
		if !e.Unfinished {
			latest = e
			newest[e.Cluster] = fmt.Sprintf("%s (%d bytes)", s.Locate(e.Name), e.Bytes)
		}
	}
	switch len(newest) {
	case 0:
		return latest, errors.New(s.DescribeEmpty(ctx))
	case 1:
		if err := s.checkDates(entries); err != nil {
			return Entry{}, err
		}
		return latest, nil
	}
	return Entry{}, fmt.Errorf("%s has backups of %d clusters. A node becomes a new cluster when "+
		"it is restored or starts with an empty data directory, so the newest backup may be "+
		"empty. Name the one that you want. The latest of each cluster:\n  %s", s.Locate(""),
		len(newest), strings.Join(slices.Sorted(maps.Values(newest)), "\n  "))
}

// checkDates fails if some finished backups are dated in the future, and others in the past. The
// entries are oldest first. If all are in the future, no clock that took one has been set back yet.
func (s *Store) checkDates(entries []Entry) error {
	now := time.UnixMicro(s.clock.Micros())
	past := ""
	for _, e := range entries {
		if e.Unfinished {
			continue
		}
		if e.Taken.Sub(now) <= SkewMax {
			past = s.Locate(e.Name)
		} else if past != "" {
			return fmt.Errorf("%s is dated in the future, so the newest backup is unknown. Check "+
				"this machine's clock, or name the backup that you want. The latest with a past "+
				"date: %s", s.Locate(e.Name), past)
		}
	}
	return nil
}
