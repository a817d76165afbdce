package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestCheckHost(t *testing.T) {
	for host, want := range map[string]bool{
		"api.example.com": true, "localhost": true, "10.0.0.1": true, "::1": true, "fd00::1": true,
		"https://api.example.com": false, "api.example.com:443": false, "*.example.com": false,
		"api.example.com/path": false, "[::1]": false, "10.0.0.256": false, "a b": false,
	} {
		if err := checkHost(host); (err == nil) != want {
			t.Errorf("%s: %v", host, err)
		}
	}
}

// TestSuggestsKeyForAnotherSubject checks names whose first word only the key's description has.
func TestSuggestsKeyForAnotherSubject(t *testing.T) {
	keys := map[string]string{"postgresql_url": "database_url", "typescript_dir": "script_dir",
		"clients_addr": "client_addr"} // a typing error wins
	const ends = "dir timeout job_timeout instructions_max memory_max http_hosts http_private env"
	for end := range strings.FieldsSeq(ends) {
		keys["lua_"+end] = "script_" + end
	}
	for name, want := range keys {
		_, err := Load(Sources{File: written(t, name+": 1")})
		if !strings.HasSuffix(fmt.Sprint(err), "did you mean "+want+"?") {
			t.Errorf("%s in a file: got %v, want a suggestion of %s", name, err, want)
		}
		name, want = strings.ToUpper("throng_"+name), strings.ToUpper("throng_"+want)
		_, err = Load(Sources{Environ: []string{name + "=1"}})
		if !strings.HasSuffix(fmt.Sprint(err), "did you mean "+want+"?") {
			t.Errorf("%s: got %v, want a suggestion of %s", name, err, want)
		}
	}
}
