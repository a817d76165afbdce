// These tests check the files in docs/deploy and the container image. No container runtime is needed: a container is
// a process that runs as the image's user in a chroot of the image's files.
package deploy_test

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/validate"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
)

const imageUser = 7400

func TestMain(m *testing.M) { program.Main(m) }

func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return string(out)
}

// buildImage runs "make image" with the binary that the other tests use.
func buildImage(t *testing.T) v1.Image {
	t.Helper()
	if os.Geteuid() != 0 {
		needs.Met(t, errors.New("chroot needs root"))
	}
	file := filepath.Join(t.TempDir(), "image.tar")
	output(t, exec.Command("make", "-C", repo, "image", "BINARY="+program.Path(t), "IMAGE_FILE="+file))
	image, err := tarball.ImageFromPath(file, nil)
	program.Must(t, err)
	return image
}

type container struct {
	v1.Config
	root string
}

func unpack(t *testing.T, image v1.Image) *container {
	t.Helper()
	file, err := image.ConfigFile()
	program.Must(t, err)
	c := &container{Config: *file.Config.DeepCopy(), root: t.TempDir()}
	files := mutate.Extract(image)
	defer files.Close()
	tar := exec.Command("tar", "-x", "--numeric-owner", "-C", c.root)
	tar.Stdin = files
	output(t, tar)
	program.Must(t, os.Chmod(c.root, 0o755))
	return c
}

func (c *container) command(args ...string) *exec.Cmd {
	return &exec.Cmd{
		Path: c.Entrypoint[0], Args: slices.Concat(c.Entrypoint, args), Dir: "/",
		Env: append(slices.Clone(c.Env), "THRONG_MEMORY_LIMIT=1GiB"), // the default needs /proc
		SysProcAttr: &syscall.SysProcAttr{
			Chroot: c.root, Credential: &syscall.Credential{Uid: imageUser, Gid: imageUser},
		},
	}
}

func TestImageServes(t *testing.T) {
	t.Parallel()
	image := buildImage(t)
	program.Must(t, validate.Image(image))
	c := unpack(t, image)
	env := map[string]string{}
	for _, line := range c.Env {
		name, value, _ := strings.Cut(line, "=")
		env[name] = value
	}
	if want := variables(t, "Dockerfile"); !maps.Equal(env, want) || c.User != "7400:7400" {
		t.Errorf("the image runs as %s with %v, want 7400:7400 with the Dockerfile's %v", c.User, env, want)
	}

	admin := program.FreeAddr(t)
	c.Env = append(c.Env, "THRONG_CLIENT_ADDR=127.0.0.1:0", "THRONG_HTTP_ADDR="+admin)
	healthCheck := c.Healthcheck.Test[2:]
	if c.command(healthCheck...).Run() == nil {
		t.Error("the health check passes without a server")
	}
	output(t, c.command("keys", "/keys"))
	program.StartCommand(t, c.command(c.Cmd...))
	program.Eventually(t, "the health check passes", func() bool { return c.command(healthCheck...).Run() == nil })
	output(t, c.command("admin", "board", "create", "weekly"))
	if boards := output(t, c.command("admin", "board", "list")); !strings.Contains(boards, "weekly") {
		t.Errorf("the new leaderboard is not listed:\n%s", boards)
	}
}
