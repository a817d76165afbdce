package config

import (
	"strings"
	"testing"
)

func TestImpossibleAddresses(t *testing.T) {
	load := func(variables ...string) error {
		_, err := Load(new(Flags).Sources(variables))
		return err
	}
	prefixes := map[string]string{"THRONG_PUBLIC_URL": "ws://", "THRONG_CONSOLE_URL": "https://",
		"THRONG_PROVIDER_MOCK_URL": "http://", "THRONG_IAP_HUAWEI_ORDER_URL": "https://", "THRONG_JOIN": "",
		"THRONG_ADVERTISE_CLIENT_ADDR": "", "THRONG_ADVERTISE_PEER_ADDR": ""}
	for name, prefix := range prefixes {
		for _, bad := range []string{"::1:7400", "a.test:99999", "a.test:0", "a.test:", "0.0.0.0:7400", "0:7400",
			"[::]:7400", "[::ffff:0.0.0.0]:7400", "224.0.0.1:7400", "255.255.255.255:7400", "10.0.0.256:7400",
			"a..test:7400", "$(POD):7400", ":7400"} {
			if err := load(name + "=" + prefix + bad); err == nil || !strings.Contains(err.Error(), name) {
				t.Errorf("%s=%s%s: %v", name, prefix, bad, err)
			}
		}
		for _, good := range []string{"[::1]:7400", "10.0.0.1:65535", "throng_1:7400", "node-2.game.test.:443"} {
			if err := load(name + "=" + prefix + good); err != nil {
				t.Error(err)
			}
		}
	}
	if err := load("THRONG_EVENTS_URL=https://ann:secret@a.test:99999/"); err == nil ||
		!strings.Contains(err.Error(), "99999") || strings.Contains(err.Error(), "ann:secret") {
		t.Errorf("a webhook with a wrong port: %v", err)
	}
}
