package deploy_test

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/bench/process/program"
)

// A manifest has the fields of a Kubernetes object that the tests use.
type manifest struct {
	Kind     string
	Metadata struct{ Name string }
	Data     map[string]string
	Spec     struct {
		Replicas    int
		ServiceName string `yaml:"serviceName"`
		Template    struct {
			Metadata map[string]any
			Spec     pod
		}
	}
}

type pod struct {
	Volumes []struct {
		Name      string
		ConfigMap struct{ Name string } `yaml:"configMap"`
		Secret    struct {
			Name string `yaml:"secretName"`
		}
	}
	Containers []struct {
		Args   []string
		Env    []struct{ Name, Value string }
		Mounts []struct {
			Name string
			Path string `yaml:"mountPath"`
		} `yaml:"volumeMounts"`
		Startup   probe `yaml:"startupProbe"`
		Liveness  probe `yaml:"livenessProbe"`
		Readiness probe `yaml:"readinessProbe"`
	}
}

type probe struct {
	Get struct{ Path string } `yaml:"httpGet"`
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
		"nodes=2":                             "nodes",
		"replicas=5":                          "replicas",
		"config.client_addr=:7350":            "remove config.client_addr",
		"modules.path=/m,modules.configMap=m": "set only one",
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

// A kubelet prepares containers as Kubernetes would.
type kubelet struct {
	image v1.Image
	hosts string                       // the contents of /etc/hosts
	files map[string]map[string]string // the ConfigMaps and Secrets, by name
}

// command returns the command that runs a pod with empty storage.
func (k *kubelet) command(t *testing.T, p pod, name string) *exec.Cmd {
	t.Helper()
	c, spec := unpack(t, k.image), p.Containers[0]
	mount := func(dir string, files map[string]string) {
		for base, text := range files {
			file := filepath.Join(c.root, dir, base)
			program.Must(t, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o440),
				os.Chown(file, 0, imageUser))
		}
	}
	mount("/etc", map[string]string{"hosts": k.hosts, "nsswitch.conf": "hosts: files\n"})
	for _, m := range spec.Mounts {
		for _, v := range p.Volumes {
			if v.Name == m.Name {
				mount(m.Path, k.files[v.ConfigMap.Name+v.Secret.Name])
			}
		}
	}
	for _, e := range spec.Env {
		c.Env = append(c.Env, e.Name+"="+strings.ReplaceAll(e.Value, "$(POD_NAME)", name))
	}
	return c.command(spec.Args...)
}

func generateKeys(t *testing.T) map[string]string {
	t.Helper()
	dir, keys := t.TempDir(), map[string]string{}
	program.Run(t, "keys", dir)
	entries, err := os.ReadDir(dir)
	program.Must(t, err)
	for _, e := range entries {
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		program.Must(t, err)
		keys[e.Name()] = string(text)
	}
	return keys
}

// TestChartRunsACluster runs the rendered pods, each on its own loopback address. It installs the chart, upgrades it
// with new modules, and then replaces the first pod together with its volume.
func TestChartRunsACluster(t *testing.T) {
	t.Parallel()
	k := &kubelet{image: buildImage(t), files: map[string]map[string]string{"throng-keys": generateKeys(t)}}
	apply := func(bootstrap bool, version string) map[string]manifest {
		objects := render(t, fmt.Sprintf("bootstrap=%v,modules.configMap=code,config.http_key={key}", bootstrap))
		k.files[objects["ConfigMap"].Metadata.Name] = objects["ConfigMap"].Data
		k.files["code"] = map[string]string{
			"main.lua": fmt.Sprintf(`require("nakama").register_rpc(function() return %q end, "version")`, version),
		}
		return objects
	}
	nodes := apply(true, "first")["StatefulSet"].Spec
	network := fmt.Sprintf("127.%d.%d.", 1+rand.N(254), rand.N(256))
	ip := func(i int) string { return fmt.Sprint(network, i+1) }
	k.hosts = ip(1) + " game-admin\n"
	for i := range nodes.Replicas {
		k.hosts += fmt.Sprintf("%s game-%d.%s.live.svc\n", ip(i), i, nodes.ServiceName)
	}
	start := func(i int) *os.Process {
		cmd := k.command(t, nodes.Template.Spec, fmt.Sprint("game-", i))
		cmd.Args = append(cmd.Args,
			"--client-addr", ip(i)+":7400", "--http-addr", ip(i)+":7401", "--peer-addr", ip(i)+":7402")
		_, p := program.StartCommand(t, cmd)
		return p
	}
	serves := func(version string) {
		c := nodes.Template.Spec.Containers[0]
		for i := range nodes.Replicas {
			for _, p := range []probe{c.Startup, c.Liveness, c.Readiness} {
				program.Eventually(t, fmt.Sprintf("pod %d passes %s", i, p.Get.Path), func() bool {
					status, body := program.Fetch(t, ip(i)+":7401", p.Get.Path, "")
					return status == http.StatusOK && strings.Contains(body, `"ok"`)
				})
			}
			program.Eventually(t, fmt.Sprintf("pod %d runs the %s modules", i, version), func() bool {
				_, body := program.Fetch(t, ip(i)+":7400", "/v2/rpc/version?http_key=key", "")
				return strings.Contains(body, version)
			})
		}
	}
	first := start(0)
	start(1)
	start(2)
	serves("first")
	tools := unpack(t, k.image)
	program.Must(t, os.WriteFile(tools.root+"/keys/admin.token", []byte(k.files["throng-keys"]["admin.token"]), 0o644))
	program.Eventually(t, "the cluster is healthy", func() bool {
		return tools.command("admin", "status", "--http-addr", ip(1)+":7401").Run() == nil
	})

	output(t, k.command(t, apply(false, "second")["Job"].Spec.Template.Spec, "job"))
	serves("second")

	// A pod that created a second cluster would run the modules in its own directory.
	apply(false, "third")
	program.Must(t, first.Signal(os.Interrupt))
	program.Eventually(t, "the first pod exits", func() bool { return first.Signal(syscall.Signal(0)) != nil })
	start(0)
	serves("second")
}
