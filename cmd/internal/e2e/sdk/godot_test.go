package sdk_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

const godotDir = "../../../../netio/godot"

var godot = godotIn(godotDir)

// godotIn returns the addon of a copy of netio/godot.
func godotIn(dir string) sdk {
	return sdk{"godot", "ws://", sync.OnceValue(func() error { return importProject(dir) }),
		[]string{"godot", "--headless", "--no-header", "--path", dir, "-s", "test/driver.gd"}}
}

// importProject lets Godot find a project's classes, as opening it in the editor does.
func importProject(dir string) error {
	home, err := filepath.Abs(dir + "/.godot/home")
	if err != nil {
		return err
	}
	cmd := command(dir, "godot", "--headless", "--import")
	cmd.Env = append(cmd.Env, godotHome(home)...)
	if out, err := cmd.CombinedOutput(); err != nil || bytes.Contains(out, []byte("SCRIPT ERROR")) {
		return fmt.Errorf("importing %s: %v\n%s", dir, err, out)
	}
	return nil
}

// godotHome returns the variables that move Godot's settings and user:// to a directory.
func godotHome(dir string) []string {
	return []string{"XDG_DATA_HOME=" + dir, "XDG_CONFIG_HOME=" + dir, "XDG_CACHE_HOME=" + dir}
}

// godotLog logs Godot's errors. It fails the test on an error in a script, after which Godot just goes on.
type godotLog struct {
	t    *testing.T
	rest []byte
}

func (l *godotLog) Write(b []byte) (int, error) {
	l.rest = append(l.rest, b...)
	for {
		line, rest, whole := bytes.Cut(l.rest, []byte("\n"))
		if !whole {
			return len(b), nil
		}
		l.rest = rest
		if bytes.Contains(line, []byte("SCRIPT ERROR")) {
			l.t.Fail()
		}
		if !bytes.HasPrefix(line, []byte("Unicode parsing error")) { // the tests send thousands of bad texts
			fmt.Fprintf(l.t.Output(), "%s\n", line)
		}
	}
}

// runGodot runs a command that starts Godot, and returns what the game has printed.
func runGodot(t *testing.T, dir string, env []string, args ...string) string {
	cmd := command(dir, append([]string{"timeout", fmt.Sprint(program.Patience.Seconds())}, args...)...)
	cmd.Env = append(cmd.Env, env...)
	cmd.Stderr = &godotLog{t: t}
	out, err := cmd.Output()
	if err != nil {
		t.Errorf("%q: %v", args, err)
	}
	return string(out)
}

// The guides' examples have the autoload Throng, and two more players.
const guideGDScript = `extends Node
func _ready() -> void:
	var ada := ThrongClient.new()
	var bo := ThrongClient.new()
	add_child(ada)
	add_child(bo)
	await _log_in(ada, "ada")
	await _log_in(bo, "bo")
	await _log_in(Throng, "cy")
	await _example(ada, bo)
	get_tree().quit()
func _log_in(client: ThrongClient, username: String) -> void:
	var identity := ThrongIdentity.custom("guide-" + username)
	identity.username = username
	await client.login(identity)
@warning_ignore("unused_parameter")
func _example(ada: ThrongClient, bo: ThrongClient) -> void:
%s`

const guideSettings = `[autoload]
Throng="*res://addons/throng/client.gd"
[throng]
addresses=%q
api_key="defaultkey"
`

const guideScene = `[gd_scene format=3]
[ext_resource type="Script" path="res://main.gd" id="1"]
[node name="Main" type="Node"]
script = ExtResource("1")
`

// runGodotGuide runs a page's GDScript with all warnings as errors, and compares what it prints.
func runGodotGuide(t *testing.T, code map[string]string) {
	t.Parallel()
	godot.ready(t)
	dir := t.TempDir()
	program.Must(t, os.Mkdir(dir+"/modules", 0o700))
	program.Must(t, run(godotDir, "cp", "-r", "addons", ".godot", "project.godot", dir))
	writeFile(t, dir, "modules/shared.ts", code["ts types"])
	writeFile(t, dir, "modules/main.ts", cmp.Or(code["ts module"], "function InitModule() {}"))
	addr := program.Serve(t, t.TempDir(), "--script-dir", dir+"/modules", "--log-level", "error")
	example := "\t" + strings.ReplaceAll(code["gdscript client"], "\n", "\n\t")
	writeFile(t, dir, "override.cfg", fmt.Sprintf(guideSettings, addr))
	writeFile(t, dir, "main.gd", fmt.Sprintf(guideGDScript, example))
	writeFile(t, dir, "main.tscn", guideScene)
	got := runGodot(t, dir, godotHome(t.TempDir()), "godot", "--headless", "--no-header", "main.tscn")
	want := code["text godot"]
	if want == "" && strings.Contains(example, "print(") { // the first tabs share one output
		want = code["first output"]
	}
	if got != want {
		t.Errorf("the example printed\n%s, want\n%s", got, want)
	}
}

// godotPackage checks the layout that Godot's asset library expects.
func godotPackage(t *testing.T, path string) {
	archive, err := zip.OpenReader(path)
	program.Must(t, err)
	defer archive.Close()
	for _, name := range []string{"plugin.cfg", "LICENSE", "client.gd.uid", "internal/link.gd"} {
		want, err := os.ReadFile(godotDir + "/addons/throng/" + name)
		got, zipErr := fs.ReadFile(archive, strings.TrimSuffix(filepath.Base(path), ".zip")+"/addons/throng/"+name)
		program.Must(t, err, zipErr)
		if !bytes.Equal(got, want) {
			t.Errorf("%s differs", name)
		}
	}
	isLicence(t, program.Root(t)+"/netio/godot/addons/throng/LICENSE")
}

func TestGodotKeepsLogins(t *testing.T) {
	t.Parallel()
	addr, home := program.Serve(t, t.TempDir(), "--log-level", "error"), godotHome(t.TempDir())
	email := login{provider: "email", secret: "ada@example.com", second: "long enough"}
	var device, account string
	t.Run("first run", func(t *testing.T) {
		d := godot.start(t, home...)
		_, restoring := d.dial(t, login{provider: "keptTokens"}, addr)
		restoring.fails("NOT_FOUND", false)
		device = d.logIn(t, login{provider: "keptDevice"}, addr).user
		account = d.logIn(t, email, addr).user
	})
	t.Run("second run", func(t *testing.T) {
		d := godot.start(t, home...)
		restored := d.logIn(t, login{provider: "keptTokens"}, addr)
		restored.do("close")
		_, restoring := d.dial(t, login{provider: "keptTokens"}, addr)
		restoring.fails("NOT_FOUND", false)
		if again := d.logIn(t, login{provider: "keptDevice"}, addr); restored.user != account || again.user != device {
			t.Errorf("got the users %s and %s, want %s and %s", restored.user, again.user, account, device)
		}
	})
}

// TestGodotUnits runs the tests that need no server.
func TestGodotUnits(t *testing.T) {
	t.Parallel()
	godot.ready(t)
	out := runGodot(t, godotDir, godotHome(t.TempDir()), "godot", "--headless", "--no-header", "-s", "test/units.gd")
	if !strings.HasSuffix(out, " checks, 0 failed\n") {
		t.Error(out)
	}
}

func TestGodotBridge(t *testing.T) {
	t.Parallel()
	godot.ready(t)
	_, port, _ := strings.Cut(program.Serve(t, t.TempDir(), "--log-level", "error"), ":")
	out := runGodot(t, godotDir, godotHome(t.TempDir()), "godot", "--headless", "-s", "test/bridges.gd", "--", port)
	if !strings.HasSuffix(out, "as peer 1\nafter a closed join, the old host is peer 2\n") {
		t.Error(out)
	}
}

func TestGodotSpawner(t *testing.T) {
	t.Parallel()
	m := joinMock(t, godot.start(t), true)
	m.do("each")
	m.deliver(m.patch(`{"a":{"x":1,"y":2},"b/c":{"x":"text"},"\u0000":{"x":3},"\ufffd":{"x":4}}`))
	m.until("a(1.0, 2.0) b_c(0.0, 0.0) \ufffd(3.0, 0.0) \ufffd\ufffd(4.0, 0.0)", "spawned")
	m.deliver(m.patch(`{"a":{"x":9,"y":2},"\ufffd":{"x":5}}`))
	m.until("a(9.0, 2.0) \ufffd\ufffd(5.0, 0.0)", "spawned")
	m.start("leave", "match")
	m.until("", "spawned")
}

const godotSecondLogins = `var first := ada.session_id
var wrong := ThrongIdentity.email("nobody@example.com", "wrong password")
wrong.create = false
for identity: ThrongIdentity in [wrong, ThrongIdentity.tokens("invalid", "")]:
	var failed := await ada.login(identity)
	print(failed.error != null, " ", ada.session_id == first, " ", not (await ada.load_object("a", "b")).error)
ada.session_file = "user://session"
for id: String in ["another-player", "another-player"]:
	var earlier := ada.session_id
	var result := await ada.login(ThrongIdentity.custom(id))
	print(not result.error, " ", ada.session_id != earlier, " ", not (await ada.load_object("a", "b")).error)
	while ada._sessions.any(func(other: RefCounted) -> bool: return other != ada._session and other.get("client")):
		await get_tree().process_frame
	await get_tree().process_frame # the earlier session's close() returns, or Godot would report a leak
print(FileAccess.get_file_as_string(ada.session_file).contains(ada.session_id))
ada.logout.call_deferred()
print((await ada.login(ThrongIdentity.custom("third-player"))).error.code == ThrongError.Code.CANCELLED)
await ada.logout()
await get_tree().process_frame`

func TestGodotKeepsItsSessionUntilALoginSucceeds(t *testing.T) {
	runGodotGuide(t, map[string]string{"gdscript client": godotSecondLogins,
		"text godot": strings.Repeat("true true true\n", 4) + "true\ntrue\n"})
}
