package script

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/godot"
)

const (
	addonDir       = "addons/throng"
	godotServerDir = "server"
)

const godotPlayStep = `
Then open %s in Godot. Under Debug > Customize Run Instances,
enable two instances, and run the project.
`

const addonStep = "\nThen enable the plugin Throng in Godot, under Project Settings > Plugins.\n"

// godotProject returns a new game for Godot. If dir already holds a game, it returns only the
// addon, with the server's files unless it has those too.
func godotProject(dir string) (project, error) {
	p := project{files: declarations(godotServerDir + "/" + typesDir), steps: nextSteps,
		data: godotServerDir + "/data",
		play: fmt.Sprintf(godotPlayStep, filepath.Join(dir, "project.godot"))}
	tsconfig, err := templates.ReadFile("templates/typescript/tsconfig.json")
	p.files[godotServerDir+"/tsconfig.json"] = string(tsconfig)
	err = errors.Join(err, addFiles(p.files, templates, "templates/godot"))
	if exists(dir, "project.godot") {
		p.play = addonStep
		hasServer := exists(dir, config.ProjectFile)
		maps.DeleteFunc(p.files, func(name, _ string) bool {
			isGame := slices.Contains([]string{".gd", ".tscn", ".godot"}, filepath.Ext(name))
			return isGame || hasServer
		})
	}
	return p, errors.Join(err, addFiles(p.files, godot.Addon, "."))
}

// withoutAddonFiles replaces the paths of the addon's many files with its directory.
func withoutAddonFiles(dir string, paths []string) []string {
	addon := filepath.Join(dir, addonDir) + string(filepath.Separator)
	for i, path := range paths {
		if strings.HasPrefix(path, addon) {
			paths[i] = addon
		}
	}
	return slices.Compact(paths)
}
