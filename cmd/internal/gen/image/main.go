// Command image packs a Linux build of throng into a container image, without a Docker daemon. It
// writes a tar file that "docker load", "podman load" and "crane push" accept. The image has the
// same files and settings as the one that the Dockerfile builds, and equal binaries give equal
// images.
//
// Usage: image BINARY TAG OUTPUT
package main

import (
	"archive/tar"
	"bytes"
	"debug/buildinfo"
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// user is the user and group id that the server runs as.
const user = 7400

func main() {
	log.SetFlags(0)
	if len(os.Args) != 4 {
		log.Fatal("usage: image BINARY TAG OUTPUT")
	}
	if err := write(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		log.Fatal(err)
	}
}

func write(binary, tag, output string) error {
	reference, err := name.NewTag(tag)
	if err != nil {
		return err
	}
	arch, err := architecture(binary)
	if err != nil {
		return err
	}
	layer, err := files(binary)
	if err != nil {
		return err
	}
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: "linux", Architecture: arch, Config: settings(), RootFS: v1.RootFS{Type: "layers"},
	})
	if err != nil {
		return err
	}
	if image, err = mutate.AppendLayers(image, layer); err != nil {
		return err
	}
	return tarball.WriteToFile(output, reference, image)
}

// architecture returns the binary's GOARCH. It fails unless the binary is a static Linux build,
// because the image has no shared libraries.
func architecture(binary string) (string, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return "", err
	}
	built := map[string]string{}
	for _, s := range info.Settings {
		built[s.Key] = s.Value
	}
	if built["GOOS"] != "linux" || built["CGO_ENABLED"] != "0" {
		return "", fmt.Errorf("%s must be built with GOOS=linux and CGO_ENABLED=0", binary)
	}
	return built["GOARCH"], nil
}

func settings() v1.Config {
	return v1.Config{
		User:       fmt.Sprintf("%d:%d", user, user),
		Entrypoint: []string{"/throng"},
		Cmd:        []string{"serve"},
		Env: []string{
			"THRONG_DATA_DIR=/var/lib/throng",
			"THRONG_CLIENT_ADDR=:7400",
			"THRONG_SERVER_KEY_FILE=/keys/server.key",
			"THRONG_TOKEN_KEYS_FILE=/keys/token.keys",
			"THRONG_ADMIN_TOKEN_FILE=/keys/admin.token",
			"THRONG_CLUSTER_SECRET_FILE=/keys/cluster.secret",
		},
		Volumes:      map[string]struct{}{"/var/lib/throng": {}, "/keys": {}},
		ExposedPorts: map[string]struct{}{"7400/tcp": {}},
		StopSignal:   "SIGTERM",
		Healthcheck: &v1.HealthConfig{
			Test:     []string{"CMD", "/throng", "health"},
			Interval: 10 * time.Second, Timeout: 3 * time.Second, StartPeriod: time.Minute,
		},
	}
}

// files returns the image's only layer, which has the binary and its empty directories.
func files(binary string) (v1.Layer, error) {
	program, err := os.ReadFile(binary)
	if err != nil {
		return nil, err
	}
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, h := range []tar.Header{
		{Name: "keys/", Mode: 0o700, Uid: user, Gid: user},
		{Name: "tmp/", Mode: 0o1777},
		{Name: "var/", Mode: 0o755},
		{Name: "var/lib/", Mode: 0o755},
		{Name: "var/lib/throng/", Mode: 0o755, Uid: user, Gid: user},
		{Name: "throng", Mode: 0o755, Size: int64(len(program))},
	} {
		if err := w.WriteHeader(&h); err != nil {
			return nil, err
		}
	}
	if _, err := w.Write(program); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(archive.Bytes())), nil
	}, tarball.WithCompressedCaching)
}
