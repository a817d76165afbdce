#!/usr/bin/env bash
# Usage: aot.sh FROM TO. Compiles the driver, the SDK and Mono's libraries ahead of time, for mono --full-aot.
set -euo pipefail
lib=$(dirname "$(realpath "$(command -v mono)")")/../lib/mono/4.5
mkdir -p "$2"
cp -Lu "$1"/*.dll "$lib"/{mscorlib,Facades/netstandard,Mono.Security}.dll \
	"$lib"/System{,.Core,.Configuration,.Net.Http,.Numerics,.Security,.Xml}.dll "$2"
cd "$2"
for dll in *.dll; do
	[ "$dll.so" -nt "$dll" ] && [ "$dll" != Driver.dll ] ||
		MONO_PATH=. mono --aot=full,ntrampolines=40000,nrgctx-trampolines=40000,nimt-trampolines=8000 "$dll"
done
