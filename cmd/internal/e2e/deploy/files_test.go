package deploy_test

import (
	"maps"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/cmd/internal/cli/database"
	"github.com/thronggrid/throng/cmd/internal/config"
)

// repo is the root of the repository.
const repo = "../../../.."

// variables returns the THRONG_ variables set in a systemd unit, environment file or Dockerfile.
func variables(t *testing.T, file string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repo, file))
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		for _, v := range regexp.MustCompile(`\b(THRONG_\w+)=(\S*)`).FindAllStringSubmatch(line, -1) {
			found[v[1]] = v[2]
		}
	}
	if len(found) == 0 {
		t.Errorf("%s sets nothing", file)
	}
	return found
}

// checkNode verifies that an environment is a valid configuration for a cluster node on a network.
func checkNode(t *testing.T, node string, environment ...map[string]string) {
	t.Helper()
	all := map[string]string{}
	for _, e := range environment {
		maps.Copy(all, e)
	}
	var environ []string
	for name, value := range all {
		value = strings.NewReplacer("%H", node, "${PUBLIC_HOST:-localhost}", "localhost").Replace(value)
		environ = append(environ, name+"="+value)
	}
	c, err := config.Load(config.Sources{Environ: environ})
	if err != nil {
		t.Errorf("%s: %v", node, err)
		return
	}
	open := func(string) ([]netip.Addr, error) { return []netip.Addr{netip.IPv4Unspecified()}, nil }
	if wrong := c.Exposure(open); len(wrong) > 0 {
		t.Errorf("%s: %v", node, wrong)
	}
	k := &c.Cluster
	if k.Bootstraps() != (node == "node1") || !slices.Contains(k.Join, k.AdvertisePeer) ||
		k.AdvertisePeer != node+":7402" || k.PeerAddr != ":7402" || c.Clients.Addr != ":7400" ||
		k.AdvertiseClient == "" {
		t.Errorf("%s: %+v", node, k)
	}
}

// TestDeployedCluster checks that the configurations in docs/deploy are valid and safe on a network, and that only the
// first node bootstraps.
func TestDeployedCluster(t *testing.T) {
	unit := variables(t, "docs/deploy/systemd/throng.service")
	among := variables(t, "docs/deploy/systemd/throng.service.d/cluster.conf")
	image := variables(t, "Dockerfile")
	type composed struct {
		Services map[string]struct {
			Environment map[string]string
			Volumes     []string
			Ports       []string
		}
		Volumes map[string]any
	}
	var all, records composed
	for file, into := range map[string]*composed{"compose.yaml": &all, "cockroach.yaml": &records} {
		text, err := os.ReadFile(filepath.Join(repo, "docs/deploy/compose", file))
		if err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal(text, into); err != nil {
			t.Fatal(err)
		}
	}
	for _, node := range []string{"node1", "node2", "node3"} {
		checkNode(t, node, unit, among)
		checkNode(t, node, image, all.Services[node].Environment)
		published, _, _ := strings.Cut(all.Services[node].Ports[0], ":")
		if got := all.Services[node].Environment["THRONG_PUBLIC_URL"]; !strings.HasSuffix(got, ":"+published) {
			t.Errorf("%s has the public URL %q, but the port %s", node, got, published)
		}
		more := records.Services[node].Environment
		checkNode(t, node, image, all.Services[node].Environment, more)
		if u, err := url.Parse(more[database.URLVariable]); err != nil ||
			len(records.Services[u.Hostname()].Volumes) != 1 {
			t.Errorf("%s has its records in %v, %v", node, u, err)
		}
	}
	if len(all.Services) != 4 || len(records.Services) != 4 {
		t.Errorf("%d services, and %d for records", len(all.Services), len(records.Services))
	}
	for _, c := range []composed{all, records} {
		for name, service := range c.Services {
			for _, v := range service.Volumes {
				if _, is := c.Volumes[strings.Split(v, ":")[0]]; !is {
					t.Errorf("%s has the volume %s, which does not exist", name, v)
				}
			}
		}
	}
}

// .dockerignore must not exclude any source folder that the program needs.
func TestImageGetsAllFolders(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(repo, ".dockerignore"))
	if err != nil {
		t.Fatal(err)
	}
	packages, err := exec.Command("go", "list", "-deps", repo+"/cmd/throng").Output()
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`(?m)^github.com/thronggrid/throng/(\w+)`).FindAllSubmatch(packages, -1)
	if len(found) == 0 {
		t.Fatalf("no package of ours in %s", packages)
	}
	for _, folder := range found {
		if line := "!" + string(folder[1]); !slices.Contains(strings.Fields(string(text)), line) {
			t.Fatalf(".dockerignore lacks the line %s", line)
		}
	}
}

// TestServiceManagersWaitForStop checks that no service definition kills a node before shutdown_timeout has passed.
func TestServiceManagersWaitForStop(t *testing.T) {
	c, err := config.Load(config.Sources{})
	if err != nil {
		t.Fatal(err)
	}
	want := strconv.Itoa(int(c.Node.ShutdownTimeout.Seconds()) + 5)
	for file, setting := range map[string]string{
		"docs/deploy/systemd/throng.service": "TimeoutStopSec=",
		"docs/deploy/compose/compose.yaml":   "stop_grace_period: ",
		"docs/operate/configure.md":          "--stop-timeout ",
		"Dockerfile":                         "--stop-timeout ",
	} {
		text, err := os.ReadFile(filepath.Join(repo, file))
		if got := regexp.MustCompile(setting + `(\d+)`).FindSubmatch(text); got == nil || string(got[1]) != want {
			t.Errorf("%s has %q, %v; want %s seconds", file, got, err, want)
		}
	}
}
