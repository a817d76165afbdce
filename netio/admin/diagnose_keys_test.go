package admin

import (
	"strings"
	"testing"
)

func TestKeysThatDiffer(t *testing.T) {
	for _, x := range []struct {
		name, one, two string
		want           Status
	}{
		{"token_keys_file", "a b", "a b", StatusOK},
		{"token_keys_file", "a b", "a", StatusWarning},
		{"token_keys_file", "a b", "b a", StatusWarning},
		{"token_keys_file", "b a", "a", StatusDegraded},
		{"jwt_key_file", "a", "", StatusWarning},
		{"admin_token_file", "a", "b", StatusWarning},
	} {
		c := Cluster{Nodes: []ClusterNode{
			{Node: 1, Keys: map[string][]string{x.name: strings.Fields(x.one)}},
			{Node: 2, Keys: map[string][]string{x.name: strings.Fields(x.two)}},
			{Node: 3}, // reports no keys, like a node that is down
		}}
		c.checkKeys()
		got := StatusOK
		for _, p := range c.Problems {
			if got = p.Status; !strings.Contains(p.Text, x.name) || !strings.HasSuffix(p.Text, "on node 2") {
				t.Errorf("%+v: %s", x, p.Text)
			}
		}
		if got != x.want {
			t.Errorf("%+v: %v", x, c.Problems)
		}
	}
}
