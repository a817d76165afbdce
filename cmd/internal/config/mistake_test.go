package config

import (
	"fmt"
	"strings"
	"testing"
)

// TestOddFiles checks that errors about unusual file contents include the line number.
func TestOddFiles(t *testing.T) {
	for text, want := range map[string]string{
		"shards: 1\ndata_dir: caf\xe9\n":            ":2: invalid YAML",
		"shards: 1\nlog_level: info\x00\n":          ":2: invalid YAML",
		"jwt_issuer: !env ISSUER":                   ":1: jwt_issuer has a tag, !env: remove it",
		"admin_token: x":                            `:1: unknown key "admin_token": did you mean admin_token_file?`,
		"client_addr: '127.0.0.1:'":                 `:1: client_addr "127.0.0.1:": invalid port ""`,
		"http_addr: 127.0.0.1:7400":                 ":1: http_addr 127.0.0.1:7400: --client-addr 127",
		"client_addr: :80\nhttp_addr: 127.0.0.1:80": ":2: http_addr 127.0.0.1:80: client_addr :80 has the same port",
		"http_addr: localhost:7400":                 ":1: http_addr localhost:7400: --client-addr 127",
		"client_addr: :80\npeer_addr: 127.0.0.1:80": ":2: peer_addr 127.0.0.1:80: client_addr :80 has the same port",
		"bootstrap: true\njoin: [127.0.0.1:7402]":   ":2: join has only one address",
		"bootstrap: true\npeer_addr: :7402": `:2: peer_addr ":7402" is not an address that other nodes ` +
			"can connect to: set advertise_peer_addr",
	} {
		file := written(t, text)
		if _, err := Load(Sources{File: file}); err == nil || !strings.Contains(err.Error(), file+want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// TestPortsApart checks that no port conflict is reported for addresses on different hosts, for port 0, or for a
// disabled HTTP port.
func TestPortsApart(t *testing.T) {
	for _, text := range []string{
		"client_addr: 127.0.0.1:0\nhttp_addr: 127.0.0.1:0", "client_addr: 127.0.0.1:80\nhttp_addr: 127.0.0.2:80",
		"client_addr: 127.0.0.1:80\nhttp_addr: ''", "client_addr: :80\nhttp_addr: :81",
	} {
		if _, err := Load(Sources{File: written(t, text)}); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// TestManyMistakes checks that a very long list of errors is truncated.
func TestManyMistakes(t *testing.T) {
	var b strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&b, "k%d: 1\n", i)
	}
	_, err := Load(Sources{File: written(t, b.String())})
	if err == nil {
		t.Fatal("20,000 unknown keys were taken")
	}
	text := err.Error()
	if !strings.HasPrefix(text, "20000 errors") || !strings.HasSuffix(text, "… and 19900 more") ||
		strings.Count(text, "\n") != listedMax+1 {
		t.Errorf("%d bytes, beginning with %.200s", len(text), text)
	}
}
