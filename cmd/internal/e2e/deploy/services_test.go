package deploy_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/durable/recordtest/s3"
	"github.com/thronggrid/throng/netio/mail/mailtest"
)

// connectCheck runs "throng config check --connect" on a file, with more settings in the environment.
type connectCheck struct {
	*testing.T
	file string
	env  []string
}

func (c connectCheck) run(setting string, args ...string) (string, int) {
	cmd := exec.Command(program.Path(c), append([]string{"config", "check", c.file, "--connect"}, args...)...)
	cmd.Env = slices.Concat(os.Environ(), c.env, strings.Fields(setting))
	out, _ := cmd.Output()
	return string(out), cmd.ProcessState.ExitCode()
}

// fails checks that only one service fails, with a line that matches the pattern.
func (c connectCheck) fails(setting, pattern string) {
	c.Helper()
	out, code := c.run(setting)
	line := regexp.MustCompile(pattern + ".*").FindString(out)
	if c.Log(line); line == "" || code != 1 || strings.Count(out, " OK ") != 4 || strings.Count(out, "\n") != 5 ||
		strings.Contains(out, "hunter2") {
		c.Errorf("exit code %d, want %s in\n%s", code, pattern, out)
	}
}

func TestConfigCheckConnects(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	db, bucket, mail := postgres.StartOwn(t), s3.Start(t), mailtest.Start(t, "smtp")
	write := func(file, text string) string {
		program.Must(t, os.WriteFile(file, []byte(text), 0o600))
		return file
	}
	write(filepath.Join(db.Dir, "pg_hba.conf"), "local all game,node scram-sha-256\nlocal all all trust\n")
	program.Must(t, db.Process.Exec(ctx, "CREATE ROLE game LOGIN PASSWORD 'right'; CREATE SCHEMA AUTHORIZATION game; "+
		"CREATE ROLE node LOGIN PASSWORD 'right'; CREATE SCHEMA players; SELECT pg_reload_conf()"))
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/my-bucket") && (r.Method == "GET" || r.Method == "HEAD") {
			bucket.Handler().ServeHTTP(w, r)
		} else if body, _ := io.ReadAll(r.Body); r.URL.Path != "/events" || string(body) != "[]" {
			http.Error(w, "<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>",
				http.StatusForbidden)
		}
	}))
	defer web.Close()
	url := db.URL() + "&connect_timeout=15"
	as := func(login string) string { return strings.Replace(url, "throng@", login+"@", 1) }
	settings, _ := json.Marshal(map[string]string{"script_sql_url": as("game:right"), "script_sql_timeout": "15s",
		"database_url": db.Bouncer(t).URL() + "&search_path=players&connect_timeout=15",
		"backup_url":   "s3://my-bucket/game", "smtp_url": mail.URL, "smtp_password_file": mail.PasswordFile,
		"smtp_ca_file": mail.CAFile, "mail_from": "game@example.com", "events_url": web.URL + "/events",
		"events_secret_file": write(filepath.Join(dir, "secret"), "whsec_"+strings.Repeat("c2VjcmV0", 5))})
	c := connectCheck{t, write(filepath.Join(dir, "throng.yaml"), string(settings)), bucket.Env()}
	out, code := c.run("", "--mail-to", "me@example.com")
	if t.Log("\n" + out); code != 0 || strings.Count(out, " OK ") != 5 || (<-mail.Messages).To[0] != "me@example.com" {
		t.Fatalf("exit code %d", code)
	}
	const database = "THRONG_DATABASE_URL="
	c.fails(database+as("node:hunter2"), "database_url.*password authentication failed.*Remedy: correct the user")
	c.fails(database+postgres.StartStandby(t).URL()+"&connect_timeout=15",
		"database_url.*standby.*Remedy: name the primary")
	c.fails(database+db.Bouncer(t, "ignore_startup_parameters=search_path").URL()+"&search_path=players",
		"database_url.*ignores.*Remedy: set it with ALTER ROLE")
	c.fails(database+as("game:right"), "script_sql_url.*access to Throng's tables. Remedy: use a separate")
	c.fails("AWS_ENDPOINT_URL="+web.URL, "backup_url.*Access Denied. Remedy: allow s3:PutObject")
	c.fails("THRONG_MAIL_FROM=game@other.test", "smtp_url.*sender is refused.*Remedy: set mail_from")
	c.fails("THRONG_SMTP_PASSWORD_FILE="+write(filepath.Join(dir, "wrong"), "hunter2"), "smtp_url.*535.*check the user")
	c.fails("THRONG_EVENTS_URL="+web.URL+"/hunter2", "events_url.*403.*Remedy: give the receiver the secret")
	if _, code := c.run("", "--token-keys-file", filepath.Join(dir, "missing")); code != 2 {
		t.Errorf("with a missing file, the exit code is %d", code)
	}

	var report struct {
		OK       bool
		Services []struct{ Status string }
	}
	out, code = c.run("", "--backup-url=", "--mail-from=a@other.test", "-o", "json")
	err := json.Unmarshal([]byte(out), &report)
	if got := fmt.Sprint(report, code, err); got != "{false [{ok} {ok} {unset} {failed} {ok}]} 1 <nil>" {
		t.Errorf("got %s from %s", got, out)
	}
	program.Must(t, db.Process.Exec(ctx, "DROP SCHEMA players, game, public")) // fails unless they are empty
	left := slices.Collect(bucket.Client.ListObjectsIter(ctx, s3.Bucket, minio.ListObjectsOptions{}))
	if len(left)+len(mail.Messages) > 0 {
		t.Errorf("the checks left the objects %v, and sent %d more e-mails", left, len(mail.Messages))
	}
}
