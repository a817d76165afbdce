package deploy

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/module"
)

// Settings stores small values in the node's data directory. It must be safe for concurrent use.
type Settings interface {
	Setting(name string) ([]byte, error) // returns nil if the setting does not exist
	PutSetting(name string, value []byte) error
}

// readingSetting holds a reading, as JSON. Backups leave it out, because it describes one machine.
const readingSetting = "script-dir"

// A reading is what a node remembers about its script_dir.
type reading struct {
	// Known is set once the node has started with a readable script_dir, or without any.
	Known bool `json:"known"`
	// Sources is the directory's script.SourceChecksum, or "" if the node had no script_dir.
	Sources string `json:"sources"`
	// Version is the deploy that had these sources, as far as the node knows. The files of later
	// deploys are no news when they reach the directory.
	Version uint64 `json:"version"`

	// Tried is the checksum of other sources that were to replace the version TriedAt. It is stored
	// before a deploy, so that a crash cannot make the node repeat that deploy after a later one.
	// Sources stays, so that taking back a failed edit does not count as a change.
	// An edit that another deploy has overtaken is recorded in the same way.
	Tried   string `json:"tried,omitempty"`
	TriedAt uint64 `json:"tried_at,omitempty"`

	// Ran has the versions that the node has followed since, by the start of their SourceChecksum.
	// Their files may have reached script_dir too. Once the cluster has dropped such an archive,
	// its log knows only the checksum of the build, which another release does not reproduce.
	Ran map[string]uint64 `json:"ran,omitempty"`
}

// ranKey shortens a SourceChecksum, since reading.Ran holds up to module.LogMax of them.
func ranKey(sources string) string { return fmt.Sprintf("%.16s", sources) }

func (n *Node) lastReading() (r reading, err error) {
	b, err := n.options.Settings.Setting(readingSetting)
	if err != nil || b == nil {
		return r, err
	}
	if err := json.Unmarshal(b, &r); err != nil {
		return r, fmt.Errorf("decode the setting %s: %w", readingSetting, err)
	}
	return r, nil
}

func (n *Node) updateReading(change func(*reading)) error {
	n.readingMu.Lock()
	defer n.readingMu.Unlock()
	r, err := n.lastReading()
	if err != nil {
		return err
	}
	was, _ := json.Marshal(r) // strings and numbers cannot fail
	change(&r)
	now, _ := json.Marshal(r)
	if bytes.Equal(now, was) {
		return nil
	}
	return n.options.Settings.PutSetting(readingSetting, now)
}

// noteAttempt records that script_dir is about to replace the active version.
func (n *Node) noteAttempt(sources string, active uint64) error {
	return n.updateReading(func(r *reading) { r.Tried, r.TriedAt = sources, active })
}

// noteOvertaken records an edit of script_dir that was there when another deploy replaced the
// version was. The deploy is then the later decision, which the next start must not undo.
func (n *Node) noteOvertaken(was uint64) {
	if n.options.Dir == "" {
		return
	}
	own, err := n.compile()
	if err != nil {
		return // no start would deploy it either
	}
	sources := script.SourceChecksum(own.archive)
	err = n.updateReading(func(r *reading) {
		if r.Known && sources != r.Sources {
			r.Tried, r.TriedAt = sources, was
		}
	})
	if err != nil {
		n.log.Warn("failed to record the state of script_dir", "error", err)
	}
}

// noteRead records the sources in script_dir, which no start needs to deploy any more. A start
// without a script_dir, for which sources is "", keeps what the node has read earlier.
func (n *Node) noteRead(sources string, version uint64) {
	err := n.updateReading(func(r *reading) {
		if sources != "" || !r.Known {
			*r = reading{Known: true, Sources: sources, Version: version}
		}
	})
	if err != nil { // the next start reaches the same verdict from the log of deploys
		n.log.Warn("failed to record the state of script_dir", "error", err)
	}
}

// noteRun records the sources of a version that was deployed while the node ran.
func (n *Node) noteRun(v *version) {
	sources := script.SourceChecksum(v.archive)
	if n.options.Dir == "" || sources == "" {
		return
	}
	err := n.updateReading(func(r *reading) {
		maps.DeleteFunc(r.Ran, func(_ string, old uint64) bool {
			return old+module.LogMax <= v.number
		})
		if r.Ran == nil {
			r.Ran = make(map[string]uint64)
		}
		r.Ran[ranKey(sources)] = v.number
	})
	if err != nil {
		n.log.Warn("failed to record the sources of the modules", "error", err)
	}
}

// A verdict says what a starting node does with its script_dir.
type verdict struct {
	deploy bool
	reason string   // why files that differ from the last deploy are not deployed
	read   *reading // what to record if the node starts without deploying, or nil
	// rescues is set if the node has not read these files before, and they may replace modules
	// that no node can load.
	rescues bool
}

// judge compares script_dir with the node's last reading and the cluster's deploys. The archive is
// nil if the node has no script_dir.
func (n *Node) judge(ctx context.Context, archive []byte, active uint64) (verdict, error) {
	if archive == nil {
		return verdict{read: &reading{}}, nil
	}
	last, err := n.lastReading()
	if err != nil {
		return verdict{}, err
	}
	past, err := n.findDeploys(ctx, archive)
	if err != nil {
		return verdict{}, err
	}
	sources := script.SourceChecksum(archive)
	past.newest = max(past.newest, last.Ran[ranKey(sources)])
	now := &reading{Sources: sources, Version: past.newest}
	switch {
	case past.newest == active:
		return verdict{read: now}, nil
	case sources == last.Sources:
		return verdict{reason: "it has not changed since this node last read it"}, nil
	case past.rolledBack:
		return verdict{reason: "its files were rolled back", read: now}, nil
	case past.newest > last.Version:
		// Another node has deployed this change already, for example in a rolling restart.
		return verdict{reason: fmt.Sprintf("its files were version %d", past.newest), read: now,
			rescues: true}, nil
	case sources == last.Tried && active != last.TriedAt:
		return verdict{reason: "there has been a deploy since this node read it"}, nil
	case last.Known, last.Tried != "":
		return verdict{deploy: true}, nil
	case n.options.Cluster.AlwaysAlone() && !past.mayInclude:
		// Up to feature level 7 such a node kept no reading, but deployed script_dir at every
		// start. Files that it has never deployed have therefore changed.
		return verdict{deploy: true}, nil
	}
	return verdict{reason: "this node reads it for the first time, so it may be outdated; " +
		"'throng script reload' deploys it", read: now, rescues: true}, nil
}

// pastDeploys describes the cluster's deploys of one directory's files.
type pastDeploys struct {
	newest     uint64 // the newest version that had them, or 0
	rolledBack bool
	// mayInclude is set if an older release's archive may have been built from the same sources.
	mayInclude bool
}

// findDeploys looks for the sources of an archive in the log of deploys.
func (n *Node) findDeploys(ctx context.Context, archive []byte) (past pastDeploys, err error) {
	all, err := n.modules.Versions(ctx)
	if err != nil {
		return past, err
	}
	same := []string{module.Checksum(archive)}
	kept := all.Stored()
	for _, checksum := range kept {
		stored, err := n.findArchive(ctx, checksum)
		if fault.CodeOf(err) == fault.NotFound { // another deploy has just displaced it
			continue
		}
		if err != nil {
			return past, err
		}
		if script.SameSources(stored, archive) || script.SameFiles(stored, archive) {
			same = append(same, checksum)
		}
		// With only one archive, there is no later deploy that a new build could undo.
		if len(kept) > 1 && script.SameUnbuiltFiles(stored, archive) {
			past.mayInclude = true
		}
	}
	for _, k := range all {
		if slices.Contains(same, k.SHA256) {
			past.newest = max(past.newest, k.Version)
			past.rolledBack = past.rolledBack || k.RolledBack
		}
	}
	return past, nil
}
