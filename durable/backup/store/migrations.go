package store

import (
	"context"
	"maps"
	"slices"
	"strings"
)

// MigrationPrefix begins the name of the backup that a node saves before it migrates its data.
// List and Latest leave such backups out, so they are neither pruned nor chosen.
const MigrationPrefix = "level-"

// DescribeEmpty returns the message for a store without a finished scheduled backup. It names the
// finished backups of migrations, which may be what an operator is looking for.
func (s *Store) DescribeEmpty(ctx context.Context) string {
	text := s.Locate("") + " has no finished scheduled backup"
	has := map[string]bool{}
	err := s.call(ctx, "list", "", func(ctx context.Context, progress func()) error {
		return s.files.list(ctx, func(name string, _ int64) {
			progress()
			if strings.HasPrefix(name, MigrationPrefix) {
				has[name] = true
			}
		})
	})
	if err != nil { // the caller has just listed the store, and only the hint is lost
		return text
	}
	var found []string
	for _, name := range slices.Sorted(maps.Keys(has)) {
		isUnverified := has[name+unfinished] && !has[name+verified]
		if strings.HasSuffix(name, Extension) && !isUnverified {
			found = append(found, s.Locate(name))
		}
	}
	if len(found) == 0 {
		return text
	}
	return text + ". To use a backup from before a migration, name it:\n  " +
		strings.Join(found, "\n  ")
}
