// Package godot embeds Throng's addon for Godot 4, so that "throng init --godot" can include it in
// a new project. README.md describes the addon's design.
package godot

import "embed"

// Addon holds the directory addons/throng.
//
//go:embed addons
var Addon embed.FS
