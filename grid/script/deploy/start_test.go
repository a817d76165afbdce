package deploy_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/script"
)

// saysInTypeScript is like says. Its build includes the release's own code.
func saysInTypeScript(text string) string {
	return `import "throng"
		export function InitModule(c, l, nk, init) { init.registerRpc("say", () => "` + text + `") }`
}

// build returns the archive that "throng script deploy" would upload.
func (c *cluster) build(module string) []byte {
	c.Helper()
	n := &node{cluster: c, dir: c.TempDir()}
	n.write(module)
	modules, err := c.languages().Read(script.Directory{FS: os.DirFS(n.dir)})
	if err != nil {
		c.Fatal(err)
	}
	return modules.Archive()
}

func (n *node) upload(archive []byte) {
	n.Helper()
	if err := n.Deploy(n.Context(), archive); err != nil {
		n.Fatal(err)
	}
}

// restart starts a node again, with a new copy of the given module as its directory.
func (n *node) restart(module string) *node {
	n.Helper()
	n.stop()
	return n.start(n.number, module)
}

// startModel states which modules a cluster runs. It names a set of files by a number.
type startModel struct {
	deploys    []int // oldest first
	rolledBack map[int]bool
	read       map[uint32]modelReading // missing for a node that has not read its directory yet
	overtaken  map[uint32]int          // edits that were in a node's directory at a deploy
}

type modelReading struct {
	files   int
	deploys int // how many deploys there had been when the cluster last took these files
}

func (m *startModel) active() int { return m.deploys[len(m.deploys)-1] }

func (m *startModel) note(node uint32, files int) {
	count := len(m.deploys)
	for count > 0 && m.deploys[count-1] != files {
		count--
	}
	m.read[node] = modelReading{files, count}
	delete(m.overtaken, node)
}

// overtake notes the edits in the nodes' directories, after a deploy.
func (m *startModel) overtake(dirs []int) {
	for i, files := range dirs {
		if node := uint32(i + 1); files != m.read[node].files {
			m.overtaken[node] = files
		}
	}
}

// start is the rule: a start deploys only a change that is news to the cluster.
func (m *startModel) start(node uint32, files int) {
	last, hasRead := m.read[node]
	if hasRead && last.files == files && files != m.active() {
		return
	}
	isNews := !slices.Contains(m.deploys[last.deploys:], files) && !m.rolledBack[files]
	if edit, isOld := m.overtaken[node]; isOld && edit == files && isNews && files != m.active() {
		return
	}
	if len(m.deploys) == 0 || hasRead && isNews && files != m.active() {
		m.deploys = append(m.deploys, files)
	}
	m.note(node, files)
}

func (m *startModel) rollBack(to int) {
	for _, files := range m.deploys[to+1:] {
		if files != m.deploys[to] {
			m.rolledBack[files] = true
		}
	}
	m.deploys = append(m.deploys, m.deploys[to])
}

// TestStartModel mixes restarts with everything that can change the modules or a node, on one node and on three.
func TestStartModel(t *testing.T) {
	for seed := range uint64(12) {
		size, module := 1+seed%2*2, says
		if seed%3 == 0 {
			module = saysInTypeScript
		}
		t.Run(fmt.Sprintf("seed %d, %d nodes", seed, size), func(t *testing.T) {
			inCluster(t, func(c *cluster) { runStartModel(c, rand.New(rand.NewPCG(seed, 1)), int(size), module) })
		})
	}
}

func runStartModel(c *cluster, random *rand.Rand, size int, source func(string) string) {
	const variants = 6 // the cluster keeps that many archives
	module := func(files int) string { return source(fmt.Sprint(files)) }
	m := startModel{rolledBack: map[int]bool{}, read: map[uint32]modelReading{}, overtaken: map[uint32]int{}}
	nodes, dirs := make([]*node, size), make([]int, size)
	for i := range nodes {
		nodes[i] = c.start(uint32(i+1), module(0))
		m.start(uint32(i+1), 0)
	}
	var steps []string
	for range 40 {
		i, files := random.IntN(size), random.IntN(variants)
		n := nodes[i]
		step := []string{"restart", "restart", "edit and restart", "edit and restart", "edit", "upload", "reload",
			"roll back", "replace"}[random.IntN(9)]
		steps = append(steps, fmt.Sprintf("node %d: %s (%d)", n.number, step, files))
		if strings.HasPrefix(step, "edit") || step == "replace" {
			dirs[i] = files
			n.write(module(files))
		}
		deploys := len(m.deploys)
		switch step {
		case "upload":
			n.upload(c.build(module(files)))
			m.deploys = append(m.deploys, files)
		case "reload":
			n.deploy(module(dirs[i]))
			m.deploys = append(m.deploys, dirs[i])
			m.note(n.number, dirs[i])
		case "roll back":
			if to := len(m.deploys) - 2; to >= 0 {
				n.rollBack(uint64(to+1), uint64(to+1))
				m.rollBack(to)
			}
		case "replace": // for a single node, that is a restore
			c.restored = true
			delete(c.disks, n.number)
			delete(m.read, n.number)
			delete(m.overtaken, n.number)
			fallthrough
		case "restart", "edit and restart":
			if len(m.deploys) > 2 && len(steps) > 30 { // a new build takes another of the kept archives
				c.release = 1
			}
			nodes[i] = n.restart(module(dirs[i]))
			m.start(n.number, dirs[i])
		}
		if len(m.deploys) > deploys {
			m.overtake(dirs)
		}
		c.pass(2)
		c.allSay(fmt.Sprint(m.active()), nodes...)
		if got := len(nodes[0].versions()); got != len(m.deploys) || c.Failed() {
			c.Fatalf("%d deploys, want %v, after:\n%s", got, m.deploys, strings.Join(steps, "\n"))
		}
	}
}

// inBothSizes runs a test with a single node, and with one of three nodes. All start with the given module.
func inBothSizes(t *testing.T, module string, test func(c *cluster, n *node)) {
	for _, size := range []uint32{1, 3} {
		t.Run(fmt.Sprint(size, " nodes"), func(t *testing.T) {
			inCluster(t, func(c *cluster) {
				n := c.start(1, module)
				for number := uint32(2); number <= size; number++ {
					c.start(number, module)
				}
				c.pass(2)
				test(c, n)
			})
		})
	}
}

func TestNewBinaryUndoesNothing(t *testing.T) {
	inBothSizes(t, saysInTypeScript("faulty"), func(c *cluster, n *node) {
		for i := range 8 { // until the cluster no longer keeps the first archive
			n.upload(c.build(saysInTypeScript(fmt.Sprint("fix ", i))))
		}
		c.release++
		n = n.restart(saysInTypeScript("faulty"))
		c.allSay("fix 7", n)

		n.upload(c.build(saysInTypeScript("bad")))
		n.rollBack(0, 9)
		c.release++
		c.allSay("fix 7", n.restart(saysInTypeScript("bad")))
	})
}

// A reload reads only one node's directory. The other nodes first see their copies at a much later start.
func TestNewBinaryKnowsFilesThatAnotherNodeReloaded(t *testing.T) {
	inCluster(t, func(c *cluster) {
		one, two := c.start(1, saysInTypeScript("first")), c.start(2, saysInTypeScript("first"))
		c.pass(2)
		one.deploy(saysInTypeScript("outdated"))
		for i := range 8 { // until the cluster no longer keeps that archive
			one.upload(c.build(saysInTypeScript(fmt.Sprint("fix ", i))))
		}
		c.release++
		two = two.restart(saysInTypeScript("outdated"))
		c.pass(2)
		c.allSay("fix 7", one, two)
	})
}

func TestUnusableDirectoryKeepsTheDeploy(t *testing.T) {
	inBothSizes(t, says("faulty"), func(c *cluster, n *node) {
		n.upload(c.build(says("fixed")))
		dirs := []string{c.TempDir(), filepath.Join(c.TempDir(), "missing")}
		for _, module := range []string{"local x = = 1", `error("no way")`} {
			broken := &node{cluster: c, dir: c.TempDir()}
			broken.write(module)
			dirs = append(dirs, broken.dir)
		}
		for _, dir := range dirs {
			n.stop()
			var err error
			if n, err = c.tryDir(1, dir); err != nil {
				c.Fatal(err)
			}
			c.allSay("fixed", n)
			if s, err := n.Status(c.Context()); err != nil || len(s.Warnings) != 1 {
				c.Errorf("warnings %q, error %v", s.Warnings, err)
			}
		}
		n = n.restart("")
		c.allSay("fixed", n)
		c.allSay("fixed", n.restart(says("faulty"))) // the directory is again as the node knew it
	})
}

func TestFirstModules(t *testing.T) {
	inCluster(t, func(c *cluster) {
		if _, err := c.try(1, `error("no way")`); err == nil || !strings.Contains(err.Error(), "no way") {
			c.Errorf("a node starts with a module that fails: %v", err)
		}
		one, two := c.start(1, ""), c.start(2, says("late"))
		c.pass(2)
		c.allSay("late", one, two)
	})
}

// TestFailedDeployIsRetried covers modules that need the restart, as they do for a new setting.
func TestFailedDeployIsRetried(t *testing.T) {
	for _, want := range []string{"new", "hotfix"} {
		inBothSizes(t, says("old"), func(c *cluster, n *node) {
			module := says("new") + fmt.Sprintf("assert(os.time() > %d)", time.Now().Unix()+5)
			n.write(module)
			if err := n.Reload(c.Context()); err == nil {
				c.Fatal("the reload succeeded")
			}
			c.pass(10)
			if want == "hotfix" {
				n.upload(c.build(says("hotfix")))
			}
			c.allSay(want, n.restart(module))
		})
	}
}

// TestDiskFailsDuringAStart loses each of a start's writes. A crash at that moment has the same effect.
func TestDiskFailsDuringAStart(t *testing.T) {
	for write, want := range map[int]string{1: "old", 2: "new"} {
		inBothSizes(t, says("old"), func(c *cluster, n *node) {
			c.disks[1].writes = write
			n = n.restart(says("new"))
			c.allSay(want, n)
			c.disks[1].failed = false
			if want == "new" {
				n.upload(c.build(says("hotfix")))
				c.allSay("hotfix", n.restart(says("new")))
			} else {
				c.allSay("new", n.restart(says("new")))
			}
		})
	}
}

func TestStartDeploysToAllNodesOrNone(t *testing.T) {
	inCluster(t, func(c *cluster) {
		old := says("old") + `nk.register_rpc(function() nk.localcache_put("odd", true) return "old" end, "say")`
		one, two := c.start(1, old), c.start(2, old)
		c.pass(2)
		c.allSay("old", two)
		one = one.restart(says("new") + `assert(not nk.localcache_get("odd"))`)
		c.pass(2)
		c.allSay("old", one, two)
	})
}

func TestNodesStartTogetherWithAChange(t *testing.T) {
	inCluster(t, func(c *cluster) {
		nodes := []*node{c.start(1, says("old")), c.start(2, says("old")), c.start(3, says("old"))}
		c.pass(2)
		for _, n := range nodes {
			n.Close() // the cluster still takes the node for live
			n.write(says("new"))
		}
		began := time.Now()
		var starts sync.WaitGroup
		for i, n := range nodes {
			starts.Go(func() {
				var err error
				if nodes[i], err = c.tryDir(n.number, n.dir); err != nil {
					c.Error(err)
				}
			})
		}
		starts.Wait()
		c.allSay("new", nodes...)
		if all := nodes[0].versions(); len(all) != 2 || time.Since(began) > 5*time.Second {
			c.Errorf("after %v, the versions are %v", time.Since(began), all)
		}
	})
}

// TestFailingStart starts nodes on which the last deploy fails to load. Only files that are new to the node replace it.
func TestFailingStart(t *testing.T) {
	inCluster(t, func(c *cluster) {
		fails := func(number uint32, module string) {
			c.Helper()
			n, err := c.try(number, module)
			if err == nil || !strings.Contains(err.Error(), "too late") {
				c.Fatalf("node %d started: %v", number, err)
			}
			n.stop()
		}
		one := c.start(1, says("faulty"))
		one.upload(c.build(says("good") + fmt.Sprintf(`assert(os.time() < %d, "too late")`, time.Now().Unix()+5)))
		c.pass(10)
		fails(2, says("other"))
		c.allSay("good", one)
		one.stop()
		fails(1, says("faulty"))
		c.allSay("other", c.start(2, says("other")))
	})
}

// asOldRelease removes what 0.7.0 did not write into an archive.
func asOldRelease(archive []byte) []byte {
	files, _ := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, f := range files.File {
		w.Copy(f)
	}
	w.Close()
	return b.Bytes()
}

// TestFirstStartAfterAnUpgrade starts nodes whose release has kept no reading of script_dir.
func TestFirstStartAfterAnUpgrade(t *testing.T) {
	for _, test := range []struct {
		name         string
		nodes        uint32
		module       func(string) string
		deploys, dir string
		want         string
	}{
		{"an upload stays", 1, says, "a b", "a", "b"},
		{"a built upload stays", 1, saysInTypeScript, "a b", "a", "b"},
		{"a single node runs new files", 1, says, "a b", "c", "c"},
		{"a single node runs new sources", 1, saysInTypeScript, "a", "c", "c"},
		{"a cluster has never run its directories", 3, says, "a b", "c", "b"},
	} {
		t.Run(test.name, func(t *testing.T) {
			inCluster(t, func(c *cluster) {
				var n *node
				for number := range test.nodes {
					n = c.start(number+1, "")
				}
				for text := range strings.FieldsSeq(test.deploys) {
					n.upload(asOldRelease(c.build(test.module(text))))
				}
				clear(c.disks)
				c.release++
				for range 2 {
					n = n.restart(test.module(test.dir))
					c.allSay(test.want, n)
				}
				c.allSay("next", n.restart(test.module("next")))
			})
		})
	}
}

// TestSourceChecksumIsStable fails if a release would take every node's script_dir for changed, or a new pod would.
func TestSourceChecksumIsStable(t *testing.T) {
	const want = "eece65a34596f7f5a219984767859a4049a37b19addfcab1d00b62bf22acc99d"
	c := &cluster{T: t}
	for _, hidden := range []string{"", "..2030_01", "..2030_02"} {
		dir := t.TempDir()
		if err := os.MkdirAll(filepath.Join(dir, hidden), 0o700); err != nil {
			t.Fatal(err)
		}
		for name, text := range map[string]string{
			"main.ts": `import "./say"; export function InitModule() {}`, "say.ts": `import "throng"`, "a.lua": "",
		} {
			file := filepath.Join(hidden, name)
			err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600)
			if err == nil && hidden != "" { // as Kubernetes mounts a ConfigMap
				err = os.Symlink(file, filepath.Join(dir, name))
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		c.release++
		modules, err := c.languages().Read(script.Directory{FS: os.DirFS(dir)})
		if err != nil {
			t.Fatal(err)
		}
		if got := script.SourceChecksum(modules.Archive()); got != want {
			t.Errorf("with the files in %q, the checksum is %s", hidden, got)
		}
	}
}
