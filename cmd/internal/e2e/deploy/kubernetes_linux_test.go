package deploy_test

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
)

// kubernetes is a real API server on loopback, with the controllers that the chart relies on.
type kubernetes struct {
	*testing.T
	dir, addr string
	client    *http.Client
}

const kubeconfig = `
current-context: test
contexts: [{name: test, context: {cluster: test, user: test, namespace: default}}]
clusters: [{name: test, cluster: {server: "https://%s", certificate-authority: %q}}]
users: [{name: test, user: {token: %s}}]
`

// tokens has the API server's users: token, name, id and group.
const tokens = `operator,operator,1,system:masters
controllers,system:serviceaccount:kube-system:statefulset-controller,2,system:masters
`

func startKubernetes(t *testing.T) *kubernetes {
	for _, name := range []string{"etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm"} {
		_, err := exec.LookPath(name)
		needs.Met(t, err)
	}
	flags := program.PeerCertificate(t)
	cert, key := flags[1], flags[5]
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(read(t, cert)))
	k := &kubernetes{T: t, dir: t.TempDir(), addr: program.FreeAddr(t),
		client: &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}}}
	k.write("tokens", tokens)
	for _, user := range []string{"operator", "controllers"} {
		k.write(user+".yaml", fmt.Sprintf(kubeconfig, k.addr, cert, user))
	}

	t.Cleanup(func() { // the pods' logs do not say why Kubernetes failed to act
		for _, name := range []string{"helm.log", "kube-controller-manager.log"} {
			if text, _ := os.ReadFile(filepath.Join(k.dir, name)); t.Failed() {
				t.Logf("%s ends with:\n%s", name, text[max(0, len(text)-4000):])
			}
		}
	})

	etcd, peer := "http://"+program.FreeAddr(t), "http://"+program.FreeAddr(t)
	k.start("etcd", "--data-dir=etcd", "--unsafe-no-fsync", "--listen-client-urls="+etcd,
		"--advertise-client-urls="+etcd, "--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer,
		"--initial-cluster=default="+peer)
	host, port, _ := strings.Cut(k.addr, ":")
	api := k.start("kube-apiserver", "--etcd-servers="+etcd, "--bind-address="+host, "--advertise-address="+host,
		"--secure-port="+port, "--tls-cert-file="+cert, "--tls-private-key-file="+key, "--token-auth-file=tokens",
		"--service-account-key-file="+cert, "--service-account-signing-key-file="+key,
		"--service-account-issuer=test", "--disable-admission-plugins=ServiceAccount",
		"--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24")
	program.Eventually(t, "the API server is ready", func() bool {
		if api.Exited() {
			t.Fatal(api.Ended())
		}
		return k.call("GET", "/readyz", "", nil) == nil && k.call("GET", namespace, "", nil) == nil
	})
	k.start("kube-controller-manager", "--kubeconfig=controllers.yaml", "--secure-port=0", "--leader-elect=false",
		"--controllers=statefulset,job,garbagecollector")
	return k
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	program.Must(t, err)
	return string(text)
}

func (k *kubernetes) write(file, text string) {
	file = filepath.Join(k.dir, file)
	program.Must(k, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o600))
}

// start runs a program with the operator's credentials, until it exits or the test ends.
func (k *kubernetes) start(name string, args ...string) *process.Process {
	log, err := os.Create(filepath.Join(k.dir, name+".log"))
	program.Must(k, err)
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stderr = k.dir, io.MultiWriter(log) // a plain file would leave Ended without the output
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + k.dir, "KUBECONFIG=" + k.dir + "/operator.yaml"}
	p, err := process.Launch(cmd, nil, nil)
	program.Must(k, err)
	k.Cleanup(func() { p.Kill(); log.Close() })
	return p
}

const namespace = "/api/v1/namespaces/default"

// call sends a request to the API server, and decodes the response into reply unless that is nil.
func (k *kubernetes) call(method, path, body string, reply any) error {
	r, err := http.NewRequestWithContext(k.Context(), method, "https://"+k.addr+path, strings.NewReader(body))
	program.Must(k, err)
	r.Header.Set("Authorization", "Bearer operator")
	if method == "PATCH" {
		r.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := k.client.Do(r)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= 300 {
		err = fmt.Errorf("%s %s: %s", method, path, text)
	}
	if err != nil || reply == nil {
		return err
	}
	return json.Unmarshal(text, reply)
}

// refusals counts how often the chart's policies have kept the controller from deleting a pod.
func (k *kubernetes) refusals() int {
	return strings.Count(read(k.T, k.dir+"/kube-controller-manager.log"), "the upgrade waits until")
}
