package nemesis

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/thronggrid/throng/bench/process"
)

// A segment is the file of a closed period. Its name is the start of its SHA-256 hash.
const (
	segmentSuffix    = ".seg"
	segmentHashBytes = 16
)

// replicaFiles lists the segments of one replica of periodsBoard.
type replicaFiles struct {
	node    *process.Node
	dir     string
	intact  []string // file names, in order
	corrupt []string
}

// inspectReplicas verifies the segments on each node that has a replica of periodsBoard.
func (w *world) inspectReplicas(ctx context.Context) (all []replicaFiles, _ error) {
	asked := w.Cluster.Nodes[0]
	place, err := process.Decode[struct {
		Shard    int
		Replicas []uint32
	}](asked.Admin(ctx, "locate", "board", periodsBoard, "-o", "json"))
	if err != nil {
		return nil, err
	}
	status, err := asked.Status(ctx)
	if err != nil {
		return nil, err
	}
	for _, id := range place.Replicas {
		n := w.Cluster.ByID(&status, id)
		if n == nil {
			return nil, fmt.Errorf("the status does not list the node with the ID %d", id)
		}
		dir := filepath.Join(n.Dir(), "segments", strconv.Itoa(place.Shard))
		r := replicaFiles{node: n, dir: dir}
		if err := r.verify(); err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	return all, nil
}

// verify reads the replica's segments, and sorts them into intact and corrupt ones.
func (r *replicaFiles) verify() error {
	r.intact = nil
	r.corrupt = nil
	entries, err := os.ReadDir(r.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, entry := range entries {
		name := entry.Name()
		if filepath.Ext(name) != segmentSuffix {
			continue
		}
		content, err := os.ReadFile(filepath.Join(r.dir, name))
		switch {
		case errors.Is(err, fs.ErrNotExist): // the server has just deleted it
		case err != nil:
			return err
		case segmentName(content) == name:
			r.intact = append(r.intact, name)
		default:
			r.corrupt = append(r.corrupt, name)
		}
	}
	return nil
}

func segmentName(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:segmentHashBytes]) + segmentSuffix
}

// checkComplete returns an error unless every replica has at least the given number of segments,
// and no corrupt one. It counts them, because the replicas' files of one period may differ.
func checkComplete(all []replicaFiles, files int) error {
	if len(all) < replicas {
		return fmt.Errorf("%s has only %d replicas", periodsBoard, len(all))
	}
	for _, r := range all {
		if len(r.corrupt) > 0 {
			return fmt.Errorf("%s is damaged", filepath.Join(r.dir, r.corrupt[0]))
		}
		if len(r.intact) < files {
			return fmt.Errorf("%s has %d files, want %d", r.dir, len(r.intact), files)
		}
	}
	return nil
}

// chooseVictims returns the paths of one or more copies of up to the given number of segments. For
// each of them, it leaves out an intact copy. Different replicas may keep these.
func chooseVictims(random *rand.Rand, all []replicaFiles, segments int) (paths []string) {
	copies := map[string][]string{}
	var shared []string // the names that are intact on two replicas or more
	for _, r := range all {
		for _, name := range r.intact {
			copies[name] = append(copies[name], filepath.Join(r.dir, name))
			if len(copies[name]) == 2 {
				shared = append(shared, name)
			}
		}
	}
	slices.Sort(shared)
	shuffle(random, shared)
	for _, name := range shared[:min(segments, len(shared))] {
		shuffle(random, copies[name])
		victims := 1 + random.IntN(len(copies[name])-1)
		paths = append(paths, copies[name][:victims]...)
	}
	return paths
}

func shuffle[T any](random *rand.Rand, all []T) {
	random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
}

// damageFile flips a byte of a file, truncates it or deletes it, and reports what it did. It
// changes the file in place, so that a server that has it open is affected too.
func damageFile(random *rand.Rand, path string) (done string, err error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	info, err := f.Stat()
	if err != nil {
		return "", err
	}
	at := random.Int64N(info.Size())
	switch random.IntN(3) {
	case 0:
		return "deleted", os.Remove(path)
	case 1:
		return fmt.Sprintf("truncated to %d bytes", at), f.Truncate(at)
	}
	return fmt.Sprintf("flipped byte %d", at), flipByte(f, at)
}

func flipByte(f *os.File, at int64) error {
	var b [1]byte
	if _, err := f.ReadAt(b[:], at); err != nil {
		return err
	}
	b[0] = ^b[0]
	_, err := f.WriteAt(b[:], at)
	return err
}
