package store

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// MarkGaps records which periods a backup is missing. Call it from the verify function of Save,
// after reading the whole backup, so that the backup never counts without its marker.
func (s *Store) MarkGaps(ctx context.Context, name string, gaps []string) error {
	return s.put(ctx, name+withGaps, func(_ context.Context, w io.Writer) error {
		_, err := io.WriteString(w, strings.Join(gaps, "\n")+"\n")
		return err
	})
}

// Gaps returns the periods that a backup is missing.
func (s *Store) Gaps(ctx context.Context, e Entry) (gaps []string, err error) {
	if !e.HasGaps {
		return nil, nil
	}
	err = s.Read(ctx, e.Name+withGaps, func(r io.Reader) error {
		text, err := io.ReadAll(r)
		gaps = strings.Split(strings.TrimSpace(string(text)), "\n")
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.Locate(e.Name+withGaps), err)
	}
	return gaps, nil
}

// FirstWithout finds, for each of the given gaps, the first finished backup among entries that does
// not have it. It returns the names of those backups.
func (s *Store) FirstWithout(
	ctx context.Context, entries []Entry, gaps []string,
) (names []string, err error) {
	for _, e := range entries {
		if e.Unfinished || len(gaps) == 0 {
			continue
		}
		own, err := s.Gaps(ctx, e)
		if err != nil {
			return nil, err
		}
		isFilled := func(gap string) bool { return !slices.Contains(own, gap) }
		if slices.ContainsFunc(gaps, isFilled) {
			names = append(names, e.Name)
			gaps = slices.DeleteFunc(slices.Clone(gaps), isFilled)
		}
	}
	return names, nil
}
