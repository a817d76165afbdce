package module

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

// KeptMax is how many earlier versions of the modules are kept for a rollback.
const KeptMax = 5

const historyLevel = 5

// Kept describes the active version or an earlier one.
//
//codec:generate append=.append decode=readKept
type Kept struct {
	Version    uint64
	Time       int64  // when it was activated, in Unix µs; 0 if that was below feature level 5
	SHA256     string // of the archive, in hexadecimal
	RolledBack bool   // a rollback has replaced it
}

//codec:generate reply
type historyReply struct {
	all        []Kept
	forMatches []string `codec:"omitempty"` // the checksums of the archives beyond KeptMax
}

// keptVersion is an entry of the history. The active version's shares its parts.
type keptVersion struct {
	Kept
	parts []string
}

func (v version) parts() []string { return append([]string{v.archive}, v.rest...) }

func (v version) kept(at int64) keptVersion {
	sum := sha256.New()
	for _, part := range v.parts() {
		_, _ = io.WriteString(sum, part)
	}
	return keptVersion{Kept{v.number, at, hex.EncodeToString(sum.Sum(nil)), false}, v.parts()}
}

// remember adds a version that is about to be activated to the log and the history. The history
// holds each archive once, so that repeated reloads do not displace the last good version.
func (s *Modules) remember(t *grid.Turn, v version) {
	if t.FeatureLevel < historyLevel {
		return
	} else if len(s.history) == 0 && s.current.number != 0 {
		s.history = []keptVersion{s.current.kept(0)}
	}
	all := []keptVersion{v.kept(t.Stamp)}
	for _, k := range s.history {
		if k.SHA256 != all[0].SHA256 {
			all = append(all, k)
		}
	}
	earlier := s.deploys()
	s.history = s.trimHistory(all)
	if t.FeatureLevel >= logLevel {
		s.log = slices.Insert(earlier, 0, all[0].Kept)
		s.trimLog()
	}
}

// reject marks a version as rolled back.
func (s *Modules) reject(t *grid.Turn, c abortCommand) error {
	if t.FeatureLevel >= logLevel {
		s.markLog(c.version)
		return nil
	}
	s.history = slices.Clone(s.history)
	for i := range s.history {
		s.history[i].RolledBack = s.history[i].RolledBack || s.history[i].Version == c.version
	}
	return nil
}

func (s *Modules) queryHistory(struct{}) (historyReply, error) {
	r := historyReply{all: s.deploys()}
	for _, k := range s.history[min(1+KeptMax, len(s.history)):] {
		r.forMatches = append(r.forMatches, k.SHA256)
	}
	return r, nil
}

// encodeHistory writes each entry and, except for the active version, its parts.
func (s *Modules) encodeHistory(e *pack.Encoder) {
	for i, k := range s.history {
		if e.End(k.Kept.append(e.Begin())); i == 0 {
			continue
		}
		e.End(pack.AppendUint(e.Begin(), uint64(len(k.parts))))
		for _, part := range k.parts {
			e.End(pack.AppendBytes(e.Begin(), []byte(part)))
		}
	}
}

func (s *Modules) decodeHistory(d *pack.Decoder, count uint64) (err error) {
	for i := range count {
		k := keptVersion{parts: s.current.parts()}
		if k.Kept, err = readKept(d.Next()); err != nil || i > KeptMax+KeptForMatchesMax {
			return cmp.Or(err, error(errParts))
		}
		if i > 0 {
			n := d.Next().Uint()
			if n == 0 || n > partsMax {
				return errParts
			}
			k.parts = make([]string, n)
			for j := range k.parts {
				if k.parts[j], err = readArchive(d.Next()); err != nil {
					return err
				}
			}
		}
		s.history = append(s.history, k)
	}
	return nil
}

// History returns the log of deploys. It is empty until the first deploy at feature level 5.
func (c Client) History(ctx context.Context) (Log, error) {
	r, err := c.history(ctx)
	return r.all, err
}

func (c Client) history(ctx context.Context) (historyReply, error) {
	return call.Reply[historyReply](
		c.Calls.Query(ctx, home(), kindHistory, pack.AppendArray(nil, 0)))
}

// Reject marks a version, and all others so far with the same files, as rolled back.
func (c Client) Reject(ctx context.Context, version uint64) error {
	_, err := c.Calls.Repeat(ctx, home(), kindReject,
		appendAbortCommand(nil, abortCommand{version}))
	return err
}
