package restore_test

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// TestWholeGameWithoutKeys takes a backup in every way, without options, and restores each onto an empty database.
func TestWholeGameWithoutKeys(t *testing.T) {
	t.Parallel()
	pg, dir, files := postgres.StartLocal(t), t.TempDir(), t.TempDir()
	url, store := pg.Create(t), t.TempDir()
	in := func(name string) string { return filepath.Join(files, name) }
	secrets := []string{"the-key-of-a-shop"}
	var g *game.Game
	step(t, "running", func(t *testing.T) {
		s := serve(t, dir, url, "--script-dir", game.Modules, "--script-env", "SHOP="+secrets[0])
		g = game.Fill(t, s.Node, "game")
		s.Admin(t, "backup", in("manual"))
		download(t, s, in("downloaded"))
	})
	step(t, "scheduled", func(t *testing.T) {
		awaitBackup(t, serve(t, dir, url, "--backup-url", store, "--backup-interval", "1s").HTTP)
		program.Must(t, os.Link(verified(t, store)[0].File, in("scheduled")))
	})
	for _, wrong := range []string{"", pg.Create(t), strings.Replace(url, "/db", "/missing", 1)} {
		said, err := exec.Command("throng", "backup", "--data-dir", dir, "--database-url="+wrong, in("stopped")).
			CombinedOutput()
		if err == nil || !strings.Contains(string(said), "--with-records=false") {
			t.Errorf("with the database %q: %v\n%s", wrong, err, said)
		}
	}
	program.Run(t, "backup", "--data-dir", dir, "--database-url", url, in("stopped"))
	program.Run(t, "backup", "--data-dir", game.Restore(t, in("manual")), in("restored"))

	for _, name := range []string{secret.Server.Base, secret.TokenKeys, secret.Admin.Base} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		program.Must(t, err)
		secrets = append(secrets, strings.Fields(string(text))...)
	}
	for _, name := range []string{"manual", "downloaded", "scheduled", "stopped", "restored"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			restored := game.Restore(t, in(name))
			checkNoSecrets(t, in(name), secrets)
			checkNoSecrets(t, restored, secrets)
			g.Check(t, serve(t, restored, pg.Create(t)).Node)
		})
	}
}

// download saves a backup as the console does.
func download(t *testing.T, s game.Server, file string) {
	body, err := program.Admin(t, s.HTTP, s.Dir).Call(t.Context(), http.MethodPost, "/admin/backup", "")
	program.Must(t, err, os.WriteFile(file, []byte(body), 0o600))
}

// checkNoSecrets searches a file or a directory for secrets, both as text and decoded.
func checkNoSecrets(t *testing.T, root string, secrets []string) {
	var forms [][]byte
	for _, text := range secrets {
		fromHex, _ := hex.DecodeString(text)
		fromBase64, _ := base64.StdEncoding.DecodeString(text)
		forms = append(forms, []byte(text), fromHex, fromBase64)
	}
	forms = slices.DeleteFunc(forms, func(b []byte) bool { return len(b) < 16 })
	program.Must(t, filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(file)
		if slices.ContainsFunc(forms, func(b []byte) bool { return bytes.Contains(content, b) }) {
			t.Errorf("%s contains a secret", file)
		}
		return err
	}))
}

func TestRestoreWithOldKeys(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "today.throng")
	old := serve(t, t.TempDir(), "")
	old.Admin(t, "backup", file)
	dir := filepath.Join(t.TempDir(), "data")
	said, err := exec.Command("throng", "restore", "--data-dir", dir, "-o", "json", file).CombinedOutput()
	program.Must(t, err)
	for _, name := range []string{secret.Server.Base, secret.TokenKeys} {
		if !strings.Contains(string(said), filepath.Join(dir, name)) {
			t.Errorf("the restore does not say where %s belongs:\n%s", name, said)
		}
		program.Must(t, os.Link(filepath.Join(old.Dir, name), filepath.Join(dir, name)))
	}
	if serve(t, dir, "").Key != old.Key {
		t.Error("the restored node has another server key")
	}
}

// TestDeploySurvivesACrash checks that a real node keeps its reading of script_dir, and leaves it out of backups.
func TestDeploySurvivesACrash(t *testing.T) {
	t.Parallel()
	greets := func(text string) string {
		dir, code := t.TempDir(), `require("nakama").register_rpc(function() return "`+text+`" end, "greet")`
		program.Must(t, os.WriteFile(filepath.Join(dir, "main.lua"), []byte(code), 0o600))
		return dir
	}
	start := func(data, modules, want string) game.Server {
		s := game.ServeKillable(t, program.Path(t), data, "--script-dir", modules)
		backend := program.DialBackend(t, s.Addr, data)
		defer backend.Close()
		if got, err := backend.CallFunction(t.Context(), "greet", ""); got != want {
			t.Fatalf("got %q, %v, want %q", got, err, want)
		}
		return s
	}
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "today.throng")
	s := start(data, greets("faulty"), "faulty")
	program.Run(t, append([]string{"script", "deploy", greets("fixed")}, s.AdminFlags()...)...)
	s.Admin(t, "backup", file)
	s.Kill(t)
	start(data, greets("faulty"), "fixed").Kill(t)
	start(data, greets("next"), "next").Kill(t)
	start(game.Restore(t, file), greets("outdated"), "fixed")
}
