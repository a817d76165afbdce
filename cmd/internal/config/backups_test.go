package config

import (
	"strings"
	"testing"
)

func TestBackupURL(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{
		"s3://bucket/game?endpoint=http://127.0.0.1:9000": "",
		"/srv/data-backups":        "",
		"/srv/data":                "inside data_dir",
		"/srv/data/backups":        "inside data_dir",
		"~/backups":                "not expanded",
		"gs://bucket":              "s3://bucket/prefix",
		"s3://bucket/today.throng": "want a prefix",
		"s3://key:hunter2@bucket":  "AWS_SECRET_ACCESS_KEY",
	} {
		_, err := Load(Sources{Environ: []string{"THRONG_DATA_DIR=/srv/data", "THRONG_BACKUP_URL=" + value}})
		if (err == nil) != (want == "") ||
			err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("%s: got %v, want %q", value, err, want)
		}
	}
}
