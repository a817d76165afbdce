package config

import (
	"encoding/binary"
	"os"
	"strings"
	"testing"
	"unicode/utf16"
)

// wide returns a text in UTF-16.
func wide(order binary.AppendByteOrder, text string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

// TestFilesOfOtherTools checks that the encodings of common editors are read correctly.
func TestFilesOfOtherTools(t *testing.T) {
	for name, text := range map[string]string{
		"byte-order mark":            "\ufeffshards: 2\nzone: Köln\n",
		"PowerShell":                 wide(binary.LittleEndian, "\ufeffshards: 2\r\nzone: Köln\r\n"),
		"UTF-16, big-endian":         wide(binary.BigEndian, "\ufeffshards: 2\nzone: Köln\n"),
		"UTF-16 without a mark":      wide(binary.LittleEndian, "shards: 2\nzone: Köln\n"),
		"Windows":                    "shards: 2\r\nzone: Köln\r\n",
		"old Macintosh":              "shards: 2\rzone: Köln\r",
		"no last line end":           "shards: 2\nzone: Köln",
		"JSON":                       "{\n\t\"shards\": 2,\n\t\"zone\": \"Köln\"\n}\n",
		"JSON in texts":              `{"shards": "2", "zone": "K\u00f6ln"}`,
		"tabs behind colons":         "shards:\t2\nzone:\tKöln\t# where\n",
		"no-break spaces":            "shards:\u00a02\u00a0\n\u00a0\u00a0\nzone: \u202fKöln\u00a0\n",
		"unseen letters":             "\u200bshards: 2\u200b\nzone: Köln\ufeff\n",
		"quotes of a word processor": "shards: “2”\nzone: „Köln“\n",
		"quotes twice":               "shards: '\"2\"'\nzone: '\"Köln\"'\n",
		"marks of a document":        "---\nshards: 2\nzone: Köln\n...\n",
		"indented":                   "  shards: 2\n  zone: Köln\n",
		"underscores":                "shards: 0_002\nzone: Köln\n",
	} {
		c, err := Load(Sources{File: written(t, text)})
		if err != nil || c.Node.Shards != 2 || c.Cluster.Zone != "Köln" {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestFilesThatAreRefused checks that the error for a malformed configuration file names the faulty line and a fix.
func TestFilesThatAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"shards: 2\nclient_addr: [::1]:7400\n":     ":2: invalid YAML: a value that begins with [ must be quoted",
		"shards: 2\njoin:\n  - [::1]:7400\n":       ":3: invalid YAML: a value that begins with [ must be quoted",
		"shards: 2\nclient_addr: *:7400\n":         ":2: invalid YAML: a value that begins with * must be quoted",
		"shards: 2\ndata_dir: %APPDATA%\\throng\n": ":2: invalid YAML: a value that begins with % must be quoted",
		"shards: 2\ndata_dir: @data\nzone: a":      ":2: invalid YAML: a value that begins with @ must be quoted",
		"shards: 2\ndata_dir: \"C:\\data\"\n":      `:2: invalid YAML: within double quotes \ starts an escape`,
		"shards: 2\nzone: a: b\n":                  ":2: invalid YAML: the value must be quoted",
		"shards: 2\nzone: \"a\" b\n":               ":2: invalid YAML: text follows the closing quote",
		"shards: 2\nzone: 'a\nclient_addr: :1\n":   ":2: invalid YAML: the closing quote is missing",
		"shards: 2\n\tzone: a\n":                   ":2: invalid YAML: the line begins with a tab: use spaces",
		"shards: 2\nzone = a\n":                    ":2: invalid YAML: want a colon after the key: zone: …",
		"shards=2\nzone=a\n":                       ":1: want a colon after the key: shards: …",
		"shards: 2\nzone:a\n":                      ":2: invalid YAML: want a space after the colon: zone: …",
		"shards:2\nzone:a\n":                       ":1: want a space after the colon: shards: …",
		"// mine\nshards: 2\n":                     ":1: invalid YAML: a comment begins with #",
		"[throng]\nshards = 2\n":                   ":2: invalid YAML: want a colon after the key",
		"shards: 2\nzone: K\xf6ln\n":               ":2: invalid YAML: invalid UTF-8",
		"shards: 2\nzone: a\x00\n":                 ":2: invalid YAML: contains a zero byte",
		"THRONG_ZONE: a\n":                         ":1: unknown key \"THRONG_ZONE\": did you mean zone?",
		"shards: 2\nzone: a\nshards: 2\n":          ":3: shards is already set on line 1",
		"zone: a\nsession_grace: 1:30\n":           ":2: session_grace 1:30: want a duration (such as 90s or 1h30m)",
		"zone: a\nsession_grace: 90\n":             ":2: session_grace 90: want a duration (such as 90s or 1h30m)",
		"zone: a\nshards: 0o2\n":                   ":2: shards 0o2: want a whole number",
		"zone: a\nshards: 1,000\n":                 ":2: shards 1,000: want a whole number",
		"zone: a\ndata_dir: ~/throng\n":            `:2: data_dir "~/throng": ~ is not expanded`,
		"zone: a\ndata_dir: ${HOME}/throng\n":      `:2: data_dir "${HOME}/throng": $ is not expanded`,
		"zone: a\ndata_dir: '%APPDATA%\\throng'\n": `:2: data_dir "%APPDATA%\\throng": % is not expanded`,
		"zone: a\ndata_dir: file:///srv\n":         ":2: data_dir \"file:///srv\": want a path, not a URL",
		"zone: a\ndata_dir: C:\\throng\n":          `:2: data_dir "C:\\throng": separate directories with /`,
		"zone: a\ndata_dir: \"/srv\\throng\"\n":    `:2: data_dir "/srv\throng": want a path without control`,
		"zone: a\nserver_key_file: ~/server.key\n": ":2: server_key_file: ~ is not expanded",

		"{\"shards\": 2,\n\"zone\": \"a\"\n\"join\": []}\n": ":2: invalid YAML: did not find expected ','",
	} {
		file := written(t, text)
		_, err := Load(Sources{File: file})
		if wrong, ok := err.(Mistakes); !ok || len(wrong) != 1 || !strings.HasPrefix(err.Error(), file+want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// TestValuesOfOtherTools checks that a configuration value may be written in other tools' notations, unless the
// notation is ambiguous (such as MB for a size).
func TestValuesOfOtherTools(t *testing.T) {
	for _, tc := range []struct{ key, text, want string }{
		{"client_addr", "localhost:7400", "localhost:7400"},
		{"client_addr", "*:7400", ":7400"},
		{"client_addr", "tcp://0.0.0.0:7400", "0.0.0.0:7400"},
		{"client_addr", "[::1]:7400", "[::1]:7400"},
		{"client_addr", `":7400"`, ":7400"},
		{"client_addr", ":7400\r", ":7400"},
		{"client_addr", "127.0.0.1:http", "127.0.0.1:http"},
		{"client_addr", "7400", "want host:port: 127.0.0.1:7400 for this machine only, :7400 for every address"},
		{"client_addr", "localhost", "the port is missing"},
		{"client_addr", "127.0.0.256:7400", "invalid host 127.0.0.256"},
		{"client_addr", "7400:7400", "invalid host 7400"},
		{"client_addr", "::1", "with the IPv6 address in brackets"},
		{"client_addr", "fe80::1%eth0:7400", "[::1]"},
		{"client_addr", "::1:7400", "with the IPv6 address in brackets: [::1]:7400"},
		{"client_addr", "https://0.0.0.0:7400", "want host:port"},
		{"http_addr", "http://127.0.0.1:7401/", "127.0.0.1:7401"},
		{"http_addr", `""`, ""},
		{"join", "a:7402, b:7402,", "a:7402,b:7402"},
		{"join", "a:7402\nb:7402\n", "a:7402,b:7402"},
		{"join", `["a:7402", "b:7402"]`, "a:7402,b:7402"},
		{"join", `"a:7402","b:7402"`, "a:7402,b:7402"},
		{"join", "tcp://a:7402", "a:7402"},
		{"join", "[::1]:7402,[::2]:7402", "[::1]:7402,[::2]:7402"},
		{"join", "a:7402 b:7402", "want host:port"},
		{"join", "a:7402,,b:7402", "the list has an empty item"},
		{"websocket_origins", "https://Game.Example/", "https://game.example"},
		{"websocket_origins", "https://a.example:443,http://a.example:80/", "https://a.example,http://a.example"},
		{"websocket_origins", "https://game.example:8443", "https://game.example:8443"},
		{"websocket_origins", "*", "list each origin, or leave the list empty"},
		{"websocket_origins", "https://*.game.example", "wildcards are not supported"},
		{"websocket_origins", "null", "null is what browsers send"},
		{"websocket_origins", "https://spiel-straße.example", "xn--"},
		{"websocket_origins", "https://game.example/play", "want scheme and host"},
		{"connections_per_ip_exempt", "10.1.2.3, ::1", "10.1.2.3/32,::1/128"},
		{"trusted_proxies", "10.1.2.3", "10.1.2.3/32"},
		{"trusted_proxies", "::ffff:10.1.2.3, ::ffff:10.1.0.0/112", "10.1.2.3/32,10.1.0.0/16"},
		{"trusted_proxies", "fe80::1%eth0,2001:DB8::/32", "fe80::1/128,2001:db8::/32"},
		{"connections_per_ip_exempt", "::ffff:10.1.2.3", "10.1.2.3/32"},
		{"trusted_proxies", "proxy.example", "want addresses or networks"},
		{"trusted_proxies", "10.1.2.3:443", "want addresses or networks"},
		{"trusted_proxies", "10.1.0.0/33", "want addresses or networks"},
		{"trusted_proxies", "10.1.*", "want addresses or networks"},
		{"bootstrap", "True", "true"}, {"bootstrap", "ON", "true"}, {"bootstrap", "1", "true"},
		{"bootstrap", "n", "false"}, {"bootstrap", "enabled", "want true or false"},
		{"log_level", "INFO", "info"},
		{"connections_max", "10_000", "10000"}, {"connections_max", "010", "10"},
		{"connections_max", "1e3", "want a whole number"},
		{"memory_limit", "64 MiB", "64MiB"}, {"memory_limit", "64mib", "64MiB"},
		{"memory_limit", "64Mi", "64MiB"}, {"memory_limit", "1.5GiB", "1536MiB"},
		{"memory_limit", "64MB", "64MB is ambiguous: write 64MiB"},
		{"memory_limit", "64m", "64m is ambiguous: write 64MiB"},
		{"memory_limit", "64 apples", "want a size (such as"},
		{"memory_limit", "9000000TiB", "want 32MiB to 1024TiB"},
		{"session_grace", "1.5h", "1h30m"}, {"session_grace", "1d", "24h"}, {"session_grace", "1h 30m", "1h30m"},
		{"session_grace", "5 min", "want a duration"},
		{"zone", " \"rack 1\"\n", "rack 1"},
		{"data_dir", "\"/srv/throng\"\r\n", "/srv/throng"},
		{"server_key_file", "'/etc/throng/server.key' ", "/etc/throng/server.key"},
	} {
		for _, s := range []Sources{
			{Flags: []Setting{{tc.key, tc.text}}},
			{Environ: []string{(&Key{Name: tc.key}).Variable() + "=" + tc.text}},
		} {
			c, err := Load(s)
			if err != nil {
				if !strings.Contains(err.Error(), tc.want) || tc.want == "" {
					t.Errorf("%s %q: %v, want %q", tc.key, tc.text, err, tc.want)
				}
				continue
			}
			for _, k := range c.Keys() {
				if k.Name == tc.key && k.Text() != tc.want {
					t.Errorf("%s %q: taken as %q, want %q", tc.key, tc.text, k.Text(), tc.want)
				}
			}
		}
	}
}

// TestADirectoryStaysWhereItIs checks that an oddly named directory created by an older version is still used.
func TestADirectoryStaysWhereItIs(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, odd := range []string{"~", `"data"`, "data\r", "$HOME", `C:\data`} {
		if err := os.Mkdir(odd, 0o700); err != nil {
			t.Fatal(err)
		}
		c, err := Load(Sources{Environ: []string{"THRONG_DATA_DIR=" + odd}})
		if err != nil || c.Node.DataDir != odd {
			t.Errorf("%q: %v", odd, err)
		}
	}
}

// TestAMarkBeforeAVariable checks that a byte-order mark before THRONG_CONFIG is ignored.
func TestAMarkBeforeAVariable(t *testing.T) {
	c, err := Load(new(Flags).Sources([]string{
		"\ufeffTHRONG_CONFIG=" + written(t, "shards: 2"), "\ufeffTHRONG_ZONE=a"}))
	if err != nil || c.Node.Shards != 2 || c.Cluster.Zone != "a" {
		t.Errorf("%v, %+v", err, c)
	}
}
