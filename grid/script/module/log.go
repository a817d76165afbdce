package module

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid/pack"
)

// LogMax is how many deploys the log of versions lists.
const LogMax = 1000

// logLevel is the feature level from which every deploy is logged.
const logLevel = 6

// Log lists deploys, newest first. The first entry is the active version. Below feature level 6 it
// has only the newest deploy of each kept archive.
type Log []Kept

// Checksum returns the value of Kept.SHA256 for an archive.
func Checksum(archive []byte) string { return fmt.Sprintf("%x", sha256.Sum256(archive)) }

type checksumKey struct{}

// WithChecksum returns a context for the calls of the modules that have the given Checksum.
func WithChecksum(ctx context.Context, checksum string) context.Context {
	return context.WithValue(ctx, checksumKey{}, checksum)
}

// ChecksumIn returns the value that WithChecksum has set, or "".
func ChecksumIn(ctx context.Context) string {
	checksum, _ := ctx.Value(checksumKey{}).(string)
	return checksum
}

// RolledBack returns the newest version with the given files that a rollback has replaced, or 0 if
// there is none. Deploying the files again does not change the result.
func (l Log) RolledBack(checksum string) uint64 {
	for _, k := range l {
		if k.RolledBack && k.SHA256 == checksum {
			return k.Version
		}
	}
	return 0
}

// Stored returns the checksums of the archives that the cluster always keeps: the active archive
// and the KeptMax that were deployed most recently before it.
func (l Log) Stored() (checksums []string) {
	for _, k := range l {
		if len(checksums) <= KeptMax && !slices.Contains(checksums, k.SHA256) {
			checksums = append(checksums, k.SHA256)
		}
	}
	return checksums
}

// deploys returns a copy of the log. Until the first change at logLevel, the history stands in for
// the log.
func (s *Modules) deploys() Log {
	all := slices.Clone(s.log)
	if len(all) == 0 {
		for _, k := range s.history {
			all = append(all, k.Kept)
		}
	}
	return all
}

// trimLog drops one entry if the log exceeds LogMax. It never drops the entry of a kept archive.
// Within the older half of the log, it drops rolled-back versions last.
func (s *Modules) trimLog() {
	if len(s.log) <= LogMax {
		return
	}
	drop := 0
	for i := LogMax; i > LogMax/2; i-- {
		entry := s.log[i]
		isKept := func(k keptVersion) bool { return k.Version == entry.Version }
		if slices.ContainsFunc(s.history, isKept) {
			continue
		}
		if !entry.RolledBack {
			drop = i
			break
		}
		drop = max(drop, i)
	}
	s.log = slices.Delete(s.log, drop, drop+1)
}

// ChecksumOf returns the checksum of a logged version's files, or "" if it is not in the log.
func (l Log) ChecksumOf(version uint64) string {
	for _, k := range l {
		if k.Version == version {
			return k.SHA256
		}
	}
	return ""
}

// markLog marks all deploys so far that have the same files as the given version.
func (s *Modules) markLog(version uint64) {
	s.log = s.deploys()
	checksum := s.log.ChecksumOf(version)
	for i, k := range s.log {
		if k.SHA256 == checksum {
			s.log[i].RolledBack = true
		}
	}
}

func (s *Modules) encodeLog(e *pack.Encoder) {
	for _, k := range s.log {
		e.End(k.append(e.Begin()))
	}
}

func (s *Modules) decodeLog(d *pack.Decoder, count uint64) error {
	if count > LogMax || count > 0 && len(s.history) == 0 {
		return errParts
	}
	for range count {
		k, err := readKept(d.Next())
		if err != nil {
			return err
		}
		s.log = append(s.log, k)
	}
	return nil
}

// Versions is like History, but also lists an active version that was deployed below feature level
// 5. The time of that deploy is unknown.
func (c Client) Versions(ctx context.Context) (Log, error) {
	all, err := c.History(ctx)
	if err != nil || len(all) > 0 {
		return all, err
	}
	status, err := c.Status(ctx)
	if err != nil || status.Version == 0 {
		return nil, err
	}
	archive, err := c.Archive(ctx, status.Version)
	if err != nil {
		return nil, err
	}
	return Log{{Version: status.Version, SHA256: Checksum(archive)}}, nil
}
