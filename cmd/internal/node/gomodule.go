package node

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

// attachGo connects the game's Go module to the node, and returns its program. It returns nil if
// the server was built without one.
func (n *Node) attachGo() *script.Program {
	if n.goModule == nil {
		return nil
	}
	c := &n.config.Scripts
	return n.goModule.Attach(golang.Node{Dir: c.Dir,
		Connect: n.gameDatabase.Connect, Connections: c.SQLConnections,
		Invoke: func(ctx context.Context, k nk.Key, by *grid.Caller, arg any) error {
			return n.scripts.Invoke(ctx, k, by, arg)
		},
		Broadcast: func(ctx context.Context, message []byte) []uint32 {
			_, missing := gather[struct{}](ctx, n, topicGo, json.RawMessage(message))
			return missing
		}})
}

// programID returns the start of the SHA-256 of the running program's file.
func programID() string {
	name, _ := os.Executable()
	f, err := os.Open(name)
	if err != nil {
		return "unknown"
	}
	defer f.Close()
	sum := sha256.New()
	_, _ = io.Copy(sum, f) // a partial sum still tells builds apart
	return hex.EncodeToString(sum.Sum(nil)[:6])
}

// build describes the node's Go module.
func (n *Node) build() (b deploy.Build) {
	if n.goModule != nil {
		loading := !n.goModule.Loaded()
		names, jobs := n.goModule.Names()
		b = deploy.Build{ID: n.programID, Loading: loading, Names: names, Jobs: *jobs}
	}
	return b
}

func (n *Node) builds(ctx context.Context) (map[uint32]deploy.Build, []uint32) {
	return gather[deploy.Build](ctx, n, topicBuild, nil)
}

var (
	errGoModuleMissing = errors.New("this game last ran with a Go module and this program has " +
		"none, so it would skip the game's hooks: start the binary from 'throng build', or set " +
		"remove_go_module to run without the module from now on")
	// If the key could stay set, it would let the next wrong binary start too.
	errGoModuleRemoved = errors.New(
		"remove_go_module is set, but this program has a Go module: unset the key")
)

// checkGoModule stops a node from serving without the game's Go module. While only some nodes have
// it, the module is being added or removed, and either kind of node may start.
func (n *Node) checkGoModule(ctx context.Context) error {
	remove := n.config.Scripts.RemoveGoModule
	if n.goModule != nil {
		if remove {
			return errGoModuleRemoved
		}
		return nil
	}
	if n.clustered {
		others, _ := n.builds(ctx) // this node is not ready, so it does not report
		for _, b := range others {
			if b.ID == "" {
				return nil
			}
		}
		if len(others) > 0 {
			return cluster.ErrNoGoModule
		}
	}
	// No other node serves, so only the data directory knows of the module.
	had, err := n.hadGoModule()
	if had && !remove {
		return errGoModuleMissing
	}
	return err
}

func (n *Node) hadGoModule() (bool, error) {
	stored, err := n.core.Shards.Setting(host.GoModuleSetting)
	return string(stored) == "1", err
}

// noteGoModule records whether the node serves with a Go module, for its next start.
func (n *Node) noteGoModule() error {
	has := n.goModule != nil
	had, err := n.hadGoModule()
	if err != nil || had == has {
		return err
	}
	value := "0"
	if has {
		value = "1"
	}
	return n.core.Shards.PutSetting(host.GoModuleSetting, []byte(value))
}

// describeBuilds adds the nodes' builds to m, with a warning for each node that differs.
func (n *Node) describeBuilds(ctx context.Context, m *admin.Modules) {
	builds, _ := n.builds(ctx)
	all := make(map[string]bool)
	for _, b := range builds {
		for _, name := range b.Names {
			all[name] = true
		}
	}
	if n.goModule != nil {
		m.Modules = append([]string{"(Go)"}, m.Modules...)
	}
	for i := range m.Nodes {
		x := &m.Nodes[i]
		b, reported := builds[x.Node]
		lacks := slices.DeleteFunc(slices.Sorted(maps.Keys(all)),
			func(name string) bool { return slices.Contains(b.Names, name) })
		if x.Build = b.ID; reported && !b.Loading && len(lacks) > 0 {
			m.Warnings = append(slices.Clip(m.Warnings), fmt.Sprintf("node %d runs another build, "+
				"which does not have: %s", x.Node, strings.Join(lacks, ", ")))
		}
	}
}
