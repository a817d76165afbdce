package deploy_test

import (
	"errors"
	"fmt"
	"io"
	"os/exec"
	"reflect"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
)

// A manifest has the fields of a Kubernetes object that the tests use.
type manifest struct {
	Kind string
	Spec struct {
		Template struct{ Metadata, Spec map[string]any }
	}
}

func helm(args ...string) *exec.Cmd {
	return exec.Command(repo+"/.ci/helm", append(args, repo+"/docs/deploy/helm")...)
}

// render returns the objects of the release "game" in the namespace "live", by kind.
func render(t *testing.T, values string) map[string]manifest {
	t.Helper()
	output(t, helm("lint", "--strict", "--set", values))
	d := yaml.NewDecoder(strings.NewReader(output(t, helm("template", "-n", "live", "--set", values, "game"))))
	objects := map[string]manifest{}
	for {
		var m manifest
		err := d.Decode(&m)
		if errors.Is(err, io.EOF) {
			return objects
		}
		program.Must(t, err)
		objects[m.Kind] = m
	}
}

func TestChartRejectsMistakes(t *testing.T) {
	for values, want := range map[string]string{
		"nodes=2":                              "nodes",
		"replicas=5":                           "replicas",
		"config.client_addr=:7350":             "remove config.client_addr",
		"modules.path=/m,modules.configMap=m":  "set only one",
		"config.shutdown_timeout=90":           "such as 90s",
		"config.public_url=ws://a":             "with publicURL",
		"publicURL=https://a":                  "publicURL",
		"publicURL=wss://a/game":               "publicURL",
		"ingress.className=c":                  "needs publicURL",
		"publicURL=ws://a,ingress.tlsSecret=s": "wss://",
		"upgradeGuard=false":                   "upgradeGuard",
	} {
		out, err := helm("template", "--set", values).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: got %v and %.200s, want an error about %q", values, err, out, want)
		}
	}
}

func TestChartRestartsPodsOnlyForNewConfiguration(t *testing.T) {
	before := render(t, "bootstrap=true")["StatefulSet"].Spec.Template
	for values, want := range map[string]bool{"bootstrap=false": false, "nodes=5": false, "config.api_key=k": true} {
		if got := !reflect.DeepEqual(render(t, values)["StatefulSet"].Spec.Template, before); got != want {
			t.Errorf("%s: the pod template changed: %v, want %v", values, got, want)
		}
	}
}

func TestChartSetsNoPublicURLByDefault(t *testing.T) {
	if all := strings.ToLower(output(t, helm("template", "game"))); strings.Contains(all, "public_url") {
		t.Errorf("the default values set public_url:\n%s", all)
	}
}

func TestChartTakesTheZoneFromThePod(t *testing.T) {
	const label = "metadata.labels['topology.kubernetes.io/zone']"
	for values, want := range map[string]bool{"nodes=5": true, "config.zone=a": false} {
		pod := fmt.Sprint(render(t, values)["StatefulSet"].Spec.Template.Spec)
		if got := strings.Contains(pod, "THRONG_ZONE") && strings.Contains(pod, label); got != want {
			t.Errorf("%s: the pod's label sets the zone: %v, want %v", values, got, want)
		}
	}
}

func TestChartAddsRoutesWithoutRestart(t *testing.T) {
	const values = "publicURL=wss://game.example,ingress.className=c,nodes="
	three, five := render(t, values+"3"), render(t, values+"5")
	if !reflect.DeepEqual(three["StatefulSet"].Spec.Template, five["StatefulSet"].Spec.Template) {
		t.Error("more nodes change the pod template")
	}
	all := output(t, helm("template", "--set", values+"5", "game"))
	for _, part := range []string{"path: /pod/game-4\n", "service: {name: game-4,", "pod-name: game-4\n"} {
		if !strings.Contains(all, part) {
			t.Errorf("the fifth pod has no %q", part)
		}
	}
}

// Kubernetes must not kill a node that is still within its shutdown_timeout.
func TestChartGracePeriod(t *testing.T) {
	defaults, err := config.Load(config.Sources{})
	program.Must(t, err)
	for values, want := range map[string]time.Duration{
		"nodes=3":                         defaults.Node.ShutdownTimeout + 5*time.Second,
		"config.shutdown_timeout=10m":     605 * time.Second,
		"config.shutdown_timeout=1m30.5s": 96 * time.Second,
	} {
		got := render(t, values)["StatefulSet"].Spec.Template.Spec["terminationGracePeriodSeconds"]
		if got != int(want.Seconds()) {
			t.Errorf("%s: the grace period is %v seconds, want %v", values, got, want)
		}
	}
}

// Kubernetes updates a Secret's files only if the whole volume is mounted, without subPath.
func TestChartMountsWholeSecrets(t *testing.T) {
	spec := render(t, "secrets={game.tls}")["StatefulSet"].Spec.Template.Spec
	text, err := yaml.Marshal(spec)
	program.Must(t, err)
	for part, want := range map[string]bool{
		"secretName: game.tls": true, "mountPath: /secrets/game.tls": true, "subPath": false} {
		if strings.Contains(string(text), part) != want {
			t.Errorf("the pod has %q: %v, want %v", part, !want, want)
		}
	}
}

func TestChartWithoutPolicies(t *testing.T) {
	for guard, want := range map[string]bool{"policy": true, "start": false, "none": false} {
		if _, got := render(t, "upgradeGuard="+guard)["ValidatingAdmissionPolicy"]; got != want {
			t.Errorf("upgradeGuard=%s: the release has policies: %v, want %v", guard, got, want)
		}
	}
}

// A release that is always upgraded with --reuse-values keeps the values of its first chart, which had fewer keys.
func TestChartWithoutNewerValues(t *testing.T) {
	got := output(t, helm("template", "--set", "upgradeGuard=null,publicURL=null,ingress=null,secrets=null", "game"))
	if want := output(t, helm("template", "game")); got != want {
		t.Errorf("got\n%s\nwant the same objects as with the default values:\n%s", got, want)
	}
}
