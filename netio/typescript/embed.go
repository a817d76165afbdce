// Package typescript embeds the sources of the TypeScript SDK, so that "throng init" can bundle
// them for a browser without Node.js.
package typescript

import "embed"

// Sources holds the files in the directory src. The entry point is src/index.ts.
//
//go:embed src/*.ts
var Sources embed.FS
