package deploy_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/admin"
)

// A release is an installation of the chart, named "game".
type release struct {
	*kubelet
	chart string
}

// TestChartOnKubernetes follows one release through its life. Each step builds on the one before.
func TestChartOnKubernetes(t *testing.T) {
	t.Parallel()
	chart, err := filepath.Abs(repo + "/docs/deploy/helm")
	program.Must(t, err)
	image := buildImage(t)
	r := release{newKubelet(startKubernetes(t), image), chart}
	r.deleted = r.checkWhole
	last := release{r.kubelet, program.Released(t, program.LastRelease, "docs/deploy/helm")}
	last.install()
	last.addPolicies()
	r.upgradeThroughFailures()
	r.rollBack()
	r.startCold()
}

func (r release) install() {
	program.Run(r, "keys", r.dir+"/keys")
	r.finish(r.start("kubectl", "create", "secret", "generic", "throng-keys", "--from-file=keys"))
	r.storeModules("first")
	r.finish(r.start("helm", "install", "game", r.chart, "--wait",
		"--set", "bootstrap=true,image=throng:v1,upgradeGuard=start",
		"--set", "modules.configMap=throng-modules,config.http_key={key},config.shutdown_timeout=8s"))
	r.serves("throng:v1", "first")
}

// addPolicies upgrades a release that has no admission policies yet.
func (r release) addPolicies() {
	const values = "bootstrap=false,upgradeGuard=policy"
	r.crash("game-0")
	r.until("Kubernetes counts two ready pods", func() bool { return r.status().ReadyReplicas == 2 })
	refused := r.upgrade(values)
	if refused.Wait() == nil || !strings.Contains(refused.Ended().Error(), "only 2 of 3 pods are ready") {
		r.Fatalf("the upgrade of a degraded cluster was not refused: %v", refused.Ended())
	}
	delete(r.down, "game-0")
	r.until("Kubernetes counts three ready pods", func() bool { return r.status().ReadyReplicas == 3 })
	r.finish(r.upgrade(values))
	r.serves("throng:v1", "first")
}

// upgradeThroughFailures loses a pod before the first restart, and a pod with its volume before the second.
func (r release) upgradeThroughFailures() {
	r.storeModules("second")
	r.crash("game-1")
	before := r.refusals()
	upgrade := r.upgrade("image=throng:v2,storage.size=30Gi," + ingressValues)
	r.until("the first restart is refused", func() bool { return r.refusals() > before })

	delete(r.down, "game-1")
	r.until("game-2 is stopped", func() bool { return !r.pods["game-2"].ready() })
	old := r.pods["game-2"]
	r.slow = "game-2"
	r.until("game-2 has caught up", func() bool { return r.pods["game-2"] != old && r.probe(r.pods["game-2"]) })
	r.crash("game-0")
	before, r.slow = r.refusals(), ""
	r.until("the second restart is refused", func() bool { return r.refusals() > before })

	// The new game-0 must not count as ready before it has the lost pod's replicas.
	delete(r.roots, "game-0")
	r.finish(r.start("kubectl", "delete", "--wait=false", "pod", "game-0"))
	r.finish(upgrade)
	r.serves("throng:v2", "second")
	r.checkRoutes()
}

// rollBack leaves a version that does not start, for the first one. The operator's ConfigMap keeps the new modules.
func (r release) rollBack() {
	r.finish(r.start("helm", "upgrade", "game", r.chart, "--reuse-values", "--no-hooks", "--set", "image="+brokenImage))
	r.until("game-2 is broken", func() bool { return r.pods["game-2"].Spec.Containers[0].Image == brokenImage })
	r.finish(r.start("helm", "rollback", "game", "2", "--wait"))
	r.serves("throng:v1", "first")
}

// startCold applies a fix to a cluster in which no pod runs.
func (r release) startCold() {
	for i := range nodes {
		r.crash(fmt.Sprint("game-", i))
	}
	before := r.refusals()
	upgrade := r.upgrade("image=throng:v3")
	r.until("the restart is refused", func() bool { return r.refusals() > before })
	r.finish(r.start("kubectl", "delete", "--wait=false", "pods", "-l", "app.kubernetes.io/instance=game"))
	r.finish(upgrade)
	r.serves("throng:v3", "second")
}

// checkWhole verifies that the cluster can spare a running node.
func (r release) checkWhole(name string) {
	for i := range nodes {
		if other := fmt.Sprint("game-", i); other != name && !r.pods[other].ready() {
			r.Fatalf("%s was stopped while %s was not ready", name, other)
		}
	}
	_, body := program.Fetch(r, r.ip(name)+":7401", "/admin/cluster",
		strings.TrimSpace(read(r.T, r.dir+"/keys/admin.token")))
	var c admin.Cluster
	program.Must(r, json.Unmarshal([]byte(body), &c))
	if c.Counts.Wanted == 0 || c.Counts.Present != c.Counts.Wanted {
		r.Fatalf("%s was stopped while replicas were missing: %s", name, body)
	}
}

// storeModules runs the guide's command on modules that are too large for an annotation.
func (r release) storeModules(version string) {
	r.write("modules/main.lua", strings.Repeat("-- padding\n", 30_000)+
		fmt.Sprintf(`require("nakama").register_rpc(function() return %q end, "version")`, version))
	guide := strings.Split(read(r.T, repo+"/docs/deploy/kubernetes.md"), "\n")
	at := slices.IndexFunc(guide, func(line string) bool { return strings.HasPrefix(line, "kubectl create configmap") })
	r.finish(r.start("bash", "-o", "pipefail", "-c", guide[at]+guide[at+1]))
}

func (r release) upgrade(values string) *process.Process {
	return r.start("helm", "upgrade", "game", r.chart, "--reuse-values", "--wait", "--set", values)
}

// finish runs the pods until a command has succeeded.
func (r release) finish(p *process.Process) {
	r.Helper()
	r.until("the command exits", p.Exited)
	if p.Wait() != nil {
		r.Fatal(p.Ended())
	}
}

func (r release) status() struct{ ReadyReplicas int } {
	var set struct{ Status struct{ ReadyReplicas int } }
	program.Must(r, r.call("GET", "/apis/apps/v1/namespaces/default/statefulsets/game", "", &set))
	return set.Status
}

func (r release) runs(name, image string) bool {
	p := r.pods[name]
	return p.ready() && p.Spec.Containers[0].Image == image
}

// serves waits until all pods run the image and the modules.
func (r release) serves(image, modules string) {
	r.Helper()
	for i := range nodes {
		name := fmt.Sprint("game-", i)
		r.until(fmt.Sprintf("%s runs %s with the %s modules", name, image, modules), func() bool {
			if !r.runs(name, image) {
				return false
			}
			_, body := program.Fetch(r, r.ip(name)+":7400", "/v2/rpc/version?http_key=key", "")
			return strings.Contains(body, modules)
		})
	}
}
