package config

import (
	"errors"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/durable/backup/store"
)

// Backups configures scheduled backups, which are disabled unless URL is set.
type Backups struct {
	URL      string // a directory or an s3:// URL
	Interval time.Duration
	Kept     int
	Records  bool
}

func (b *Backups) keys() []Key {
	return []Key{{
		Name: "backup_url",
		Doc: "directory or `URL` (s3://bucket/prefix) for scheduled backups, the same on all " +
			"nodes (default none)",
		value: &text{at: &b.URL, check: optional(checkBackupURL), password: true},
	}, {
		Name:  "backup_interval",
		Doc:   "`time` between scheduled backups",
		value: span(&b.Interval, time.Hour, time.Second, 31*24*time.Hour, ""),
	}, {
		Name:  "backups_kept",
		Doc:   "`number` of scheduled backups to keep; unless it is set, 8 daily ones stay too",
		value: whole(&b.Kept, 24, 1, 10_000, ""),
	}, {
		Name:  "backup_records",
		Doc:   "whether scheduled backups include the records in the database",
		value: &yesNo{at: &b.Records, initial: true},
	}}
}

func checkBackupURL(text string) error {
	if !store.IsURL(text) {
		return CheckDir(text)
	}
	if _, name := store.Split(text); name != "" {
		return errors.New("want a prefix, not the name of one backup")
	}
	_, err := store.ParseURL(text)
	return err
}

func (b *Backups) check(c *Config) Mistakes {
	if b.URL == "" || store.IsURL(b.URL) {
		return nil
	}
	data, _ := filepath.Abs(c.Node.DataDir)
	dir, _ := filepath.Abs(b.URL)
	if within, err := filepath.Rel(data, dir); err != nil || !filepath.IsLocal(within) {
		return nil
	}
	return Mistakes{c.mistake("backup_url",
		" is inside data_dir, and would be lost with it: use another disk or an s3:// URL")}
}
