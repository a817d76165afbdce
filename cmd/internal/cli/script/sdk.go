package script

import (
	"fmt"
	"path"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"github.com/thronggrid/throng/netio/typescript"
)

const sdkBanner = `// Throng's TypeScript SDK (Apache-2.0), bundled by "throng init". Do not edit.`

// bundleSDK returns an entry point of the TypeScript SDK as one file.
func bundleSDK(entry string, format api.Format) (string, error) {
	result := api.Build(api.BuildOptions{
		EntryPoints: []string{entry},
		Bundle:      true,
		Format:      format,
		GlobalName:  "Throng",
		Target:      api.ES2022,
		Banner:      map[string]string{"js": sdkBanner},
		Plugins:     []api.Plugin{{Name: "sdk", Setup: readEmbeddedSDK}},
	})
	if len(result.Errors) > 0 {
		return "", fmt.Errorf("bundle the TypeScript SDK: %s", result.Errors[0].Text)
	}
	return string(result.OutputFiles[0].Contents), nil
}

// readEmbeddedSDK makes esbuild read the SDK's sources from the binary instead of the disk.
func readEmbeddedSDK(b api.PluginBuild) {
	b.OnResolve(api.OnResolveOptions{Filter: "."},
		func(a api.OnResolveArgs) (api.OnResolveResult, error) {
			if strings.HasPrefix(a.Path, "node:") { // only Node.js loads these
				return api.OnResolveResult{Path: a.Path, External: true}, nil
			}
			return api.OnResolveResult{Path: path.Join("src", a.Path), Namespace: "sdk"}, nil
		})
	b.OnLoad(api.OnLoadOptions{Filter: "."}, func(a api.OnLoadArgs) (api.OnLoadResult, error) {
		source, err := typescript.Sources.ReadFile(a.Path)
		return api.OnLoadResult{Contents: new(string(source)), Loader: api.LoaderTS}, err
	})
}
