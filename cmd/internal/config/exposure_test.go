package config

import (
	"errors"
	"net/netip"
	"strings"
	"testing"
)

// lookup is a fake DNS resolver that knows three host names.
func lookup(host string) ([]netip.Addr, error) {
	switch host {
	case "here":
		return []netip.Addr{netip.MustParseAddr("127.0.1.1"), netip.MustParseAddr("::1")}, nil
	case "lan":
		return []netip.Addr{netip.MustParseAddr("192.168.1.7")}, nil
	case "both":
		return []netip.Addr{netip.MustParseAddr("127.0.0.1"), netip.MustParseAddr("10.0.0.7")}, nil
	}
	return nil, errors.New("no such host")
}

func TestBeyondLoopback(t *testing.T) {
	for addr, want := range map[string]bool{
		"127.0.0.1:7400": false, "127.8.9.1:7400": false, "[::1]:7400": false, "localhost:7400": false,
		"[::ffff:127.0.0.1]:7400": false, "here:7400": false, "nowhere:7400": false, "": false,
		"0.0.0.0:7400": true, "[::]:7400": true, ":7400": true, "192.168.1.7:7400": true,
		"[fe80::1%eth0]:7400": true, "lan:7400": true, "both:7400": true, "[::ffff:10.0.0.1]:7400": true,
	} {
		if got := BeyondLoopback(addr, lookup); got != want {
			t.Errorf("%s is beyond loopback: %v, want %v", addr, got, want)
		}
	}
}

// TestExposure checks that each public port requires its secret files. The error must name the missing settings in the
// same form as the address: for example, as flags if the address was set by a flag.
func TestExposure(t *testing.T) {
	for name, tc := range map[string]struct {
		s    Sources
		want []string
	}{
		"loopback": {Sources{}, nil},
		"no HTTP":  {Sources{Flags: []Setting{{"http_addr", ""}}}, nil},
		"clients": {Sources{Flags: []Setting{{"client_addr", "0.0.0.0:7400"}}},
			[]string{`--client-addr "0.0.0.0:7400" is reachable from the network, so it cannot use auto-generated ` +
				"secrets: set --server-key-file and --token-keys-file ('throng keys DIR'"}},
		"gRPC": {Sources{Flags: []Setting{{"grpc_addr", ":7349"}}}, []string{`--grpc-addr ":7349" is reachable`}},
		"one key": {Sources{Environ: []string{"THRONG_CLIENT_ADDR=:7400", "THRONG_SERVER_KEY_FILE=key"}},
			[]string{"secrets: set THRONG_TOKEN_KEYS_FILE ("}},
		"HTTP": {Sources{Flags: []Setting{{"http_addr", ":7401"}}},
			[]string{"secrets: set --admin-token-file ("}},
		"both": {Sources{Flags: []Setting{{"http_addr", ":7401"}, {"client_addr", ":7400"}}},
			[]string{"--client-addr", "--http-addr"}},
		"peers": {Sources{Flags: []Setting{{"peer_addr", "lan:7402"}, {"bootstrap", "true"}}},
			[]string{"secrets: set --cluster-secret-file ("}},
		"no peers": {Sources{Flags: []Setting{{"peer_addr", "lan:7402"}}}, nil},
		"all keys": {Sources{Flags: []Setting{{"http_addr", ":7401"}, {"client_addr", ":7400"},
			{"server_key_file", "a"}, {"token_keys_file", "b"}, {"admin_token_file", "c"}}}, nil},
	} {
		c, err := Load(tc.s)
		if err != nil {
			t.Fatal(err)
		}
		wrong := c.Exposure(lookup)
		if len(wrong) != len(tc.want) {
			t.Errorf("%s: %v, want %d mistakes", name, wrong, len(tc.want))
			continue
		}
		for i, want := range tc.want {
			if got := wrong[i].String(); !strings.Contains(got, want) {
				t.Errorf("%s: %s, want %s", name, got, want)
			}
		}
	}
}

// TestPeering checks that CheckPeering finds unsafe or unusable peer port settings even if neither bootstrap nor join
// is set.
func TestPeering(t *testing.T) {
	tls := []Setting{{"peer_tls_cert_file", "a"}, {"peer_tls_key_file", "b"}, {"peer_tls_ca_file", "c"}}
	for name, tc := range map[string]struct {
		flags []Setting
		want  []string
	}{
		"loopback": {nil, nil},
		"a secret of the start's own": {[]Setting{{"peer_addr", ":7402"}, {"advertise_peer_addr", "lan:7402"}},
			[]string{"secrets: set --cluster-secret-file"}},
		"certificates": {append(tls, Setting{"peer_addr", "lan:7402"}), nil},
		"certificates that are not required": {append(tls[:2:2], Setting{"peer_addr", "lan:7402"}),
			[]string{"secrets: set --cluster-secret-file"}},
		"nowhere": {append(tls, Setting{"peer_addr", ":7402"}),
			[]string{"connect to: set --advertise-peer-addr"}},
	} {
		c, err := Load(Sources{Flags: tc.flags})
		if err != nil {
			t.Fatal(err)
		}
		wrong := c.CheckPeering(lookup)
		if len(wrong) != len(tc.want) || len(wrong) > 0 && !strings.Contains(wrong[0].String(), tc.want[0]) {
			t.Errorf("%s: %v, want %q", name, wrong, tc.want)
		}
	}
}
