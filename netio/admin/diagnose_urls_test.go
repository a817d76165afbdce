package admin

import (
	"strings"
	"testing"
)

func TestPublicURLs(t *testing.T) {
	for _, x := range []struct {
		urls []string
		want string
	}{
		{[]string{"", "", ""}, ""},
		{[]string{"ws://a", "ws://b", "ws://c"}, ""},
		{[]string{"ws://a", "ws://b", "ws://a"}, `nodes 1, 3 share the public_url "ws://a"`},
		{[]string{"", "ws://b", ""}, "missing on nodes 1, 3,"},
	} {
		c := Cluster{Nodes: []ClusterNode{{Node: 9}}} // a node that is down reports no URL
		for i, url := range x.urls {
			c.Nodes = append(c.Nodes, ClusterNode{Node: uint32(i + 1), Answers: true, PublicURL: url})
		}
		c.checkPublicURLs()
		if x.want == "" && len(c.Problems) == 0 {
			continue
		}
		if len(c.Problems) != 1 || x.want == "" || !strings.Contains(c.Problems[0].Text, x.want) {
			t.Errorf("%q: got %v, want %q", x.urls, c.Problems, x.want)
		} else if c.Problems[0].Status != StatusWarning {
			t.Errorf("%q: a rolling restart would stop at %v", x.urls, c.Problems)
		}
	}
}
