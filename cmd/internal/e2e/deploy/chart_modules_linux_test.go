package deploy_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/bench/process/program"
)

// mockDiscovery returns an API server's description of the chart's kinds of objects, by path.
func mockDiscovery() map[string]string {
	pages := map[string]string{"/version": `{"major": "1", "minor": "33", "gitVersion": "v1.33.0"}`,
		"/api": `{"versions": ["v1"]}`}
	var groups []string
	for group, kinds := range map[string][]string{"": {"ConfigMap", "Service"}, "apps": {"StatefulSet"},
		"batch": {"Job"}, "policy": {"PodDisruptionBudget"}} {
		page, version := "/api/v1", "v1"
		if group != "" {
			page, version = "/apis/"+group+"/v1", group+"/v1"
			groups = append(groups,
				fmt.Sprintf(`{"name": %q, "versions": [{"groupVersion": %q, "version": "v1"}]}`, group, version))
		}
		var resources []string
		for _, kind := range kinds {
			resources = append(resources,
				fmt.Sprintf(`{"name": "%ss", "kind": %q, "namespaced": true}`, strings.ToLower(kind), kind))
		}
		pages[page] = fmt.Sprintf(`{"groupVersion": %q, "resources": [%s]}`, version, strings.Join(resources, ","))
	}
	pages["/apis"] = `{"groups": [` + strings.Join(groups, ",") + `]}`
	return pages
}

// modulesJob renders the job that deploys modules, and returns its annotations. The chart's lookups find the given
// objects, by name.
func modulesJob(t *testing.T, values string, objects map[string]map[string]any) map[string]string {
	t.Helper()
	discovery := mockDiscovery()
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if text, found := discovery[r.URL.Path]; found {
			fmt.Fprint(w, text)
		} else if object, found := objects[path.Base(r.URL.Path)]; found {
			_ = json.NewEncoder(w).Encode(object)
		} else {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer api.Close()
	cmd := helm("template", "--dry-run=server", "--kube-apiserver", api.URL, "--is-upgrade",
		"--disable-openapi-validation", "--set", "upgradeGuard=none,"+values,
		"--show-only", "templates/deploy-modules.yaml", "game")
	dir := t.TempDir()
	cmd.Env = append(os.Environ(), "KUBECONFIG="+filepath.Join(dir, "none"), "KUBECACHEDIR="+dir)
	var job struct {
		Metadata struct{ Annotations map[string]string }
	}
	program.Must(t, yaml.Unmarshal([]byte(output(t, cmd)), &job))
	return job.Metadata.Annotations
}

func TestChartDeploysOnlyChangedModules(t *testing.T) {
	const inMap, inImage = "modules.configMap=m,image=a", "modules.path=/m,image=a"
	files := func(text string) map[string]any {
		return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": map[string]string{"main.lua": text}}
	}
	for name, x := range map[string]struct {
		before, after string // the values of the last job, which deployed "old", and of the upgrade
		now, copied   string // the files in the operator's ConfigMap, and in the release's copy
		succeeded     int
		deploys       bool
	}{
		"more nodes":               {inMap, inMap + ",nodes=5", "old", "old", 1, false},
		"a new image":              {inMap, inMap + ",image=b", "old", "old", 1, false},
		"new files":                {inMap, inMap, "new", "old", 1, true},
		"a new entry point":        {inMap, inMap + ",config.script_entrypoint=a.js", "old", "old", 1, true},
		"the job has failed":       {inMap, inMap, "old", "old", 0, true},
		"a timeout is repeated":    {inMap, inMap, "new", "new", 1, true},
		"a timeout is taken back":  {inMap, inMap, "old", "new", 1, true},
		"a path in the same image": {inImage, inImage + ",nodes=5", "", "", 1, false},
		"a path in a new image":    {inImage, inImage + ",image=b", "", "", 1, true},
	} {
		last := modulesJob(t, x.before, map[string]map[string]any{"m": files("old")})
		hooks := modulesJob(t, x.after, map[string]map[string]any{
			"m": files(x.now), "game-modules-copy": files(x.copied),
			"game-modules": {"apiVersion": "batch/v1", "kind": "Job",
				"metadata": map[string]any{"annotations": last}, "status": map[string]int{"succeeded": x.succeeded}},
		})["helm.sh/hook"]
		if strings.Contains(hooks, "post-upgrade") != x.deploys || !strings.Contains(hooks, "post-rollback") {
			t.Errorf("%s: the job runs at %q", name, hooks)
		}
	}
}
