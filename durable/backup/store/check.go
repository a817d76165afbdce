package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/thronggrid/throng/grid/core/clock"
)

// Check makes the requests of a backup with a small file, which it removes again. It describes the
// result. A directory that it has to create is removed too.
func (s *Store) Check(ctx context.Context) (found string, err error) {
	if d, is := s.files.(directory); is {
		for _, dir := range slices.Backward(d.missing()) {
			defer os.Remove(dir)
		}
	}
	if _, err := s.List(ctx); err != nil {
		return "", err
	}
	name := fmt.Sprint("throng-check-", s.clock.Micros())
	err = s.put(ctx, name, func(_ context.Context, w io.Writer) error {
		_, err := io.WriteString(w, name)
		return err
	})
	if err == nil {
		err = s.Read(ctx, name, func(r io.Reader) error {
			if got, err := io.ReadAll(r); err != nil || string(got) != name {
				return fmt.Errorf("read %s: %w", s.Locate(name),
					cmp.Or(err, errors.New("the contents differ")))
			}
			return nil
		})
	}
	ctx, cancel := clock.WithTimeout(context.WithoutCancel(ctx), s.clock, 5*cleanupTimeout)
	defer cancel()
	if err = cmp.Or(err, s.abort(ctx, name), s.remove(ctx, name)); errors.Is(err, ErrRetained) {
		return "wrote and read " + name + ", which stays because of a retention lock", nil
	}
	return "wrote, read and deleted a file", err
}

// missing returns the directory and its parents, as far as they do not exist.
func (d directory) missing() (all []string) {
	for dir := filepath.Clean(string(d)); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
			all = append(all, dir)
		}
	}
	return all
}
