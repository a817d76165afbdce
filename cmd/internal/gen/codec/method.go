package main

// codecMethod generates the method through which pack.CodecOf finds the functions of a command, a
// reply, or a request that is read in place.
func (w *writer) codecMethod(d *decl) {
	whole := d.directive.has("command") || d.directive.has("reply")
	read := d.directive["read"]
	if !whole && !isMethod(read) {
		return
	}
	w.begin("Codec", "returns the type's encoder and decoders; see pack.CodecOf.")
	w.line("func (%s) Codec() pack.Codec[%[1]s] {\nreturn pack.Codec[%[1]s]{", d.name)
	if write, decode := d.directive["append"], d.directive["decode"]; whole {
		if isMethod(write) {
			write = "func(b []byte, r " + d.name + ") []byte { return r" + write + "(b) }"
		}
		w.line("Append: %s,", write)
		w.line("Parse: func(b []byte) (r %s, err error) {\nin := pack.NewCursor(b)", d.name)
		if isMethod(decode) {
			w.line("err = r%s(&in)\nreturn r, err\n},", decode)
		} else {
			w.line("return %s(&in)\n},", decode)
		}
	}
	if isMethod(read) {
		w.line("Read: func(in *pack.Cursor, n int) (r %s, err error) {", d.name)
		w.line("err = r%s(in, n)\nreturn r, err\n},", read)
	}
	w.line("}\n}")
}

func (w *writer) kindMethod(d *decl) {
	if kind, ok := d.directive["kind"]; ok {
		w.begin("Kind", "returns "+kind+".")
		w.line("func (*%s) Kind() grid.Kind { return %s }", d.name, kind)
	}
}
