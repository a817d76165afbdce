package config

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

// written writes text to a temporary file and returns its path.
func written(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "throng.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// TestPrecedence checks that the file overrides the defaults, the environment overrides the file, and flags override
// the environment.
func TestPrecedence(t *testing.T) {
	file := written(t, "# a comment\nshards: 2\n")
	s := Sources{}
	for _, step := range []struct {
		add    func()
		want   int
		origin string
	}{
		{func() {}, 0, "default"},
		{func() { s.File = file }, 2, file + ":2"},
		{func() { s.Environ = []string{"HOME=/root", "THRONG_SHARDS=3"} }, 3, "env THRONG_SHARDS"},
		{func() { s.Flags = []Setting{{"shards", "4"}} }, 4, "flag --shards"},
	} {
		step.add()
		c, err := Load(s)
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Origin("shards").Of("shards"); c.Node.Shards != step.want || got != step.origin {
			t.Errorf("%d shards from %s, want %d from %s", c.Node.Shards, got, step.want, step.origin)
		}
	}
}

// TestTypes loads configuration keys of each value type, from a file, the environment and flags.
func TestTypes(t *testing.T) {
	c, err := Load(Sources{
		File: written(t, `
data_dir: /var/lib/throng
connections_max: 1000
frame_bytes_max: 128KiB
session_grace: 1m30s
websocket_origins: [https://a.example, https://b.example]
jwt_algorithms:
  - ES256
jwt_key_file: "studio.pem"
`),
		Environ: []string{"THRONG_OUTGOING_BYTES_MAX=600000", "THRONG_CONFIG=elsewhere"},
		Flags:   []Setting{{"jwt_algorithms", "RS256,PS256"}, {"jwt_algorithms", "EdDSA"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := Default()
	want.Node.DataDir = "/var/lib/throng"
	want.Limits.ConnectionsMax = 1000
	want.Limits.FrameBytesMax = 128 << 10
	want.Limits.OutgoingBytesMax = 600000
	want.Clients.SessionGrace = 90 * time.Second
	want.Clients.WebsocketOrigins = []string{"https://a.example", "https://b.example"}
	want.Tokens.JWTAlgorithms = []string{"RS256", "PS256", "EdDSA"}
	want.Tokens.JWTKeyFile = "studio.pem"
	want.origins = c.origins
	if !reflect.DeepEqual(c, want) {
		t.Errorf("loaded %+v, want %+v", c, want)
	}
}

// TestMistakes checks that each configuration error shows where the value was set and how to fix it.
func TestMistakes(t *testing.T) {
	for name, tc := range map[string]struct {
		file    string
		environ []string
		flags   []Setting
		want    []string // the expected errors, in order; FILE stands for the file's path
	}{
		"three in a file": {
			file: "shards: many\nclient_adr: :7400\nsession_grace: 0s\n",
			want: []string{
				"FILE:1: shards many: want a whole number, 1 to 1024, or 0 for one per core",
				`FILE:2: unknown key "client_adr": did you mean client_addr?`,
				"FILE:3: session_grace 0s: want 1s to 24h",
			},
		},
		"hyphens": {file: "client-addr: x", want: []string{`"client-addr": did you mean client_addr?`}},
		"nothing near": {file: "zzz: 1",
			want: []string{`FILE:1: unknown key "zzz": 'throng config doc' lists all`}},
		"twice": {file: "shards: 1\n\nshards: 2",
			want: []string{"FILE:3: shards is already set on line 1: remove one of the two"}},
		"nested": {file: "limits:\n  shards: 1",
			want: []string{"FILE:1: limits has nested keys, but all keys are flat"}},
		"no value":   {file: "shards:", want: []string{"FILE:1: shards has no value: omit the line"}},
		"a sequence": {file: "shards: [1]", want: []string{"FILE:1: shards: want one value, not a sequence"}},
		"sequences": {file: "jwt_algorithms: [[ES256]]",
			want: []string{"FILE:1: jwt_algorithms: want a sequence of strings"}},
		"no mapping": {file: "- shards", want: []string{"FILE:1: want lines of key: value"}},
		"no YAML":    {file: "shards: 1\n  x: [", want: []string{"FILE:2: invalid YAML"}},
		"a tab":      {file: "shards:\n\t1", want: []string{"FILE:2: invalid YAML"}},
		"a document": {file: "shards: 1\n---\nshards: 2", want: []string{"FILE:2: a second document begins here"}},
		"too large": {file: strings.Repeat("#", FileBytesMax+1),
			want: []string{"FILE: the file must be at most 1MiB"}},
		"an odd key": {file: "[1]: 2", want: []string{"FILE:1: want a key: value"}},
		"bytes": {file: "frame_bytes_max: 64kb",
			want: []string{"want a size (such as 65536, 64KiB or 1GiB), 4KiB to 16MiB"}},
		"many bytes": {file: "frame_bytes_max: 9000000TiB", want: []string{"9000000TiB: want 4KiB to 16MiB"}},
		"a level":    {file: "log_level: loud", want: []string{`log_level "loud": want debug, info, warn or error`}},
		"an origin": {file: "websocket_origins: [game.example]",
			want: []string{`websocket_origins: the origin "game.example"`}},
		"overridden": {file: "shards: -1", flags: []Setting{{"shards", "1"}},
			want: []string{"FILE:1: shards -1: want 1 to 1024"}},
		"a variable": {environ: []string{"THRONG_SHARDS=-1"}, want: []string{"THRONG_SHARDS -1: want 1 to 1024"}},
		"an empty": {environ: []string{"THRONG_SHARDS="},
			want: []string{"THRONG_SHARDS is empty: want a whole number"}},
		"a near one": {environ: []string{"THRONG_SHARD=1"},
			want: []string{"THRONG_SHARD is not a known variable: did you mean THRONG_SHARDS?"}},
		"lower case": {environ: []string{"THRONG_shards=1"},
			want: []string{"THRONG_shards is not a known variable: did you mean THRONG_SHARDS?"}},
		"no hint":  {environ: []string{"THRONG_ZZZ=1"}, want: []string{"THRONG_ZZZ is not a known variable: unset it"}},
		"the file": {environ: []string{"THRONG_CONFIGS=1"}, want: []string{"did you mean THRONG_CONFIG?"}},
		"a flag": {flags: []Setting{{"client_addr", "7400"}},
			want: []string{`--client-addr "7400": want host:port`}},
		"empty flag": {flags: []Setting{{"data_dir", ""}}, want: []string{"--data-dir is empty: name a directory"}},
		"short lives": {flags: []Setting{{"session_token_life", "2h"}, {"refresh_token_life", "1h"}},
			want: []string{"--refresh-token-life 1h: session tokens live 2h: want refresh tokens to live longer"}},
		"no jwt key": {environ: []string{"THRONG_JWT_ISSUER=x"},
			want: []string{"THRONG_JWT_ISSUER requires a " +
				"verification key: set THRONG_JWT_KEY_FILE"}},
		"everywhere": {file: "shards: x", environ: []string{"THRONG_SHARDS=y"}, flags: []Setting{{"shards", "z"}},
			want: []string{"FILE:1: shards x", "THRONG_SHARDS y", "--shards z"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := Sources{Environ: tc.environ, Flags: tc.flags}
			if tc.file != "" {
				s.File = written(t, tc.file)
			}
			_, err := Load(s)
			wrong, ok := err.(Mistakes)
			if !ok || len(wrong) != len(tc.want) {
				t.Fatalf("%v, want %d mistakes", err, len(tc.want))
			}
			for i, want := range tc.want {
				want = strings.ReplaceAll(want, "FILE", s.File)
				if got := wrong[i].String(); !strings.Contains(got, want) {
					t.Errorf("%s, want %s", got, want)
				}
			}
		})
	}
}

// TestNoSecretIsTold checks that errors never quote the value of an unknown key or of a key ending in _file, because
// such a value may be a secret.
func TestNoSecretIsTold(t *testing.T) {
	const secret = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
	for _, s := range []Sources{
		{File: written(t, "server_key: "+secret)},
		{File: written(t, "server_key_file: "+secret)},
		{File: written(t, "jwt_key_file: |\n  -----BEGIN PUBLIC KEY-----\n  "+secret)},
		{Environ: []string{"THRONG_SERVER_KEY=" + secret}},
		{Environ: []string{"THRONG_SERVER_KEY_FILE=" + secret}},
		{Flags: []Setting{{"server_key_file", secret}}},
	} {
		if _, err := Load(s); err == nil || strings.Contains(err.Error(), secret[:8]) {
			t.Errorf("%+v: %v", s, err)
		}
	}
}

// TestLinks checks that the variables Kubernetes injects for a service named throng are ignored.
func TestLinks(t *testing.T) {
	links := []string{
		"THRONG_SERVICE_HOST=10.0.0.1", "THRONG_SERVICE_PORT=7400", "THRONG_SERVICE_PORT_CLIENTS=7400",
		"THRONG_PORT=tcp://10.0.0.1:7400", "THRONG_PORT_7400_TCP=tcp://10.0.0.1:7400",
		"THRONG_PORT_7400_TCP_ADDR=10.0.0.1", "THRONG_ADMIN_SERVICE_HOST=10.0.0.1",
	}
	if _, err := Load(Sources{Environ: links}); err != nil {
		t.Error(err)
	}
	if _, err := Load(Sources{Environ: []string{"THRONG_PORT=7400"}}); err == nil {
		t.Error("THRONG_PORT=7400 was taken for a link")
	}
}

func TestFileThatIsNotThere(t *testing.T) {
	if _, err := Load(Sources{File: "missing.yaml"}); err == nil ||
		!strings.Contains(err.Error(), "read the configuration: stat missing.yaml") {
		t.Error(err)
	}
	if _, err := Load(Sources{File: written(t, "# nothing\n")}); err != nil {
		t.Error(err)
	}
}

// TestEachFieldHasAKey checks that every field in Config's sections is set by exactly one configuration key. It also
// checks that key names are unique.
func TestEachFieldHasAKey(t *testing.T) {
	c := Default()
	fields := 0
	for v, i := reflect.ValueOf(c).Elem(), 0; i < v.NumField(); i++ {
		switch section := v.Field(i); section.Kind() {
		case reflect.Struct:
			fields += section.NumField()
		case reflect.Array: // Config.State is an array with one key per element
			fields += section.Len()
		}
	}
	at, names := map[any]bool{}, map[string]bool{}
	for _, k := range c.Keys() {
		at[reflect.ValueOf(k.value).Elem().FieldByName("at").Pointer()] = true
		names[k.Name] = true
		if strings.Count(k.Doc, "`") != 2 && !k.isBool() {
			t.Errorf("the doc of %s must have exactly one backquoted word for its value: %s", k.Name, k.Doc)
		}
		if k.File() != strings.HasSuffix(k.Name, "_file") {
			t.Errorf("%s: a key whose name ends in _file names a file, and no other does", k.Name)
		}
	}
	if len(at) != fields || len(names) != fields || len(c.Keys()) != fields {
		t.Errorf("%d fields, %d keys for %d of them, %d names", fields, len(c.Keys()), len(at), len(names))
	}
}

// TestPasswordsAreNotShown checks that passwords appear neither in errors nor in the displayed configuration.
func TestPasswordsAreNotShown(t *testing.T) {
	k := &Key{Name: "database_url", value: &text{at: new(string), password: true, check: CheckDatabase}}
	err := k.set(&entry{text: "mysql://ada:secret@db/game"})
	if err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("another database: %v", err)
	}
	if err := k.set(&entry{text: "postgres://ada:secret@db/game"}); err != nil {
		t.Fatal(err)
	}
	if shown := k.Redacted(); strings.Contains(shown, "secret") || !strings.Contains(shown, "ada") {
		t.Errorf("shown is %s", shown)
	}
}
