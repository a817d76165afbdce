// Command sdk generates the requests, replies, pushes and errors of the TypeScript and C# SDKs and
// the Godot addon. It reads only docs/reference/protocol.json and errors.json, which the commands
// api and errors write.
//
// Operations that are only for backends are left out. hints.go has what the description does not
// say, such as the default of a field.
//
// `make generate` runs it.
package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

//go:generate go run .

func main() { generated.Main("sdk", files) }

func files() ([]generated.File, error) {
	m := new(model)
	err := errors.Join(m.read("docs/reference/protocol.json"), m.read("docs/reference/errors.json"))
	if err == nil {
		err = m.resolve()
	}
	if err != nil {
		return nil, err
	}
	sources := []generated.File{
		{Path: "netio/typescript/src/protocol.gen.ts", Text: m.typeScript()},
		{Path: "netio/csharp/Runtime/Protocol.gen.cs", Text: m.cSharp()},
		{Path: addonDir + "/api.gen.gd", Text: m.gdAPI()},
		{Path: addonDir + "/error_codes.gen.gd", Text: m.gdErrors()},
		{Path: addonDir + "/operations.gen.gd", Text: m.gdOperations()},
	}
	metas, metaErr := unityMetas("netio/csharp")
	uids, uidErr := godotUIDs("netio/godot")
	return slices.Concat(sources, metas, uids), errors.Join(metaErr, uidErr)
}

const addonDir = "netio/godot/addons/throng"

// godotUIDs returns a .uid file for each script. Otherwise each project would give the scripts
// random ids, which an update of the addon could then lose.
func godotUIDs(dir string) (all []generated.File, err error) {
	const digits = "abcdefghijklmnopqrstuvwxy012345678" // Godot's base 34 has no z and no 9
	root := os.DirFS(generated.Root)
	err = fs.WalkDir(root, dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".gd") {
			return err
		}
		sum := sha256.Sum256([]byte("throng/" + path))
		uid := []byte("uid://b")
		for _, b := range sum[:12] {
			uid = append(uid, digits[int(b)%len(digits)])
		}
		all = append(all, generated.File{Path: path + ".uid", Text: append(uid, '\n')})
		return nil
	})
	return all, err
}

// unityMetas returns a .meta file for each file and folder that Unity sees in a package. Unity
// ignores assets that have none, because it cannot write to a package that it has downloaded.
func unityMetas(dir string) (all []generated.File, err error) {
	entries, err := os.ReadDir(filepath.Join(generated.Root, dir))
	for _, e := range entries {
		name, path := e.Name(), dir+"/"+e.Name()
		if name[0] == '.' || strings.HasSuffix(name, "~") || strings.HasSuffix(name, ".meta") {
			continue
		}
		sum := sha256.Sum256([]byte("throng/" + path))
		text := fmt.Appendf(nil, "fileFormatVersion: 2\nguid: %x\n", sum[:16])
		if e.IsDir() {
			inner, innerErr := unityMetas(path)
			all, err = append(all, inner...), errors.Join(err, innerErr)
			text = append(text, "folderAsset: yes\n"...)
		}
		all = append(all, generated.File{Path: path + ".meta", Text: text})
	}
	return all, err
}
