// Package s3 runs a real S3-compatible server, MinIO, on the loopback interface for tests.
package s3

import (
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
)

// The server's only bucket, and its credentials.
const (
	Bucket    = "my-bucket"
	AccessKey = "test-access-key"
	SecretKey = "test-secret-key"
)

// Server is a running S3 server.
type Server struct {
	Endpoint string
	Client   *minio.Client
}

// Start starts a server with an empty bucket, and stops it when the test ends.
func Start(t testing.TB) *Server {
	t.Helper()
	_, missing := exec.LookPath("minio")
	needs.Met(t, missing)
	addr := program.FreeAddr(t)
	cmd := exec.Command("minio", "server", "--quiet", "--address", addr, t.TempDir())
	cmd.Env = []string{"HOME=" + t.TempDir(), "PATH=" + os.Getenv("PATH"),
		"MINIO_ROOT_USER=" + AccessKey, "MINIO_ROOT_PASSWORD=" + SecretKey,
		"MINIO_UPDATE=off", "MINIO_CALLHOME_ENABLE=off", "MINIO_BROWSER=off"}
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	wait, err := program.StartChild(cmd)
	program.Must(t, err)
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = wait()
	})
	client, err := minio.New(addr, &minio.Options{
		Creds: credentials.NewStaticV4(AccessKey, SecretKey, "")})
	program.Must(t, err)
	program.Eventually(t, "MinIO has the bucket", func() bool {
		_ = client.MakeBucket(t.Context(), Bucket, minio.MakeBucketOptions{})
		exists, _ := client.BucketExists(t.Context(), Bucket)
		return exists
	})
	return &Server{Endpoint: "http://" + addr, Client: client}
}

// Handler returns a reverse proxy for the server.
func (s *Server) Handler() http.Handler {
	proxy := httputil.NewSingleHostReverseProxy(s.Client.EndpointURL())
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	return proxy
}

// Env returns the environment variables that point an S3 client at the server.
func (s *Server) Env() []string {
	return []string{"AWS_ACCESS_KEY_ID=" + AccessKey, "AWS_SECRET_ACCESS_KEY=" + SecretKey,
		"AWS_SESSION_TOKEN=", "AWS_REGION=", "AWS_DEFAULT_REGION=", "AWS_ENDPOINT_URL_S3=",
		"AWS_ENDPOINT_URL=" + s.Endpoint}
}

// Setenv sets the variables of Env until the test ends.
func (s *Server) Setenv(t testing.TB) {
	for _, variable := range s.Env() {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
}
