package state

// A saved value is a sequence of MessagePack values: the format's name, the root value, and the
// body of each copied object, in the order in which the objects first appeared.
//
// A body has these parts. Each list ends with nil.
//
//  1. The prototype.
//  2. For an array, a list of the number of holes before an element, and that element. For a Map
//     or Set, a list of entries.
//  3. A list of properties: flags, name and value. An accessor has a getter and a setter instead.
//  4. A list of classes with #fields: the class, the number of fields and their values.
const format = "js1"

// Each value starts with a tag. The numbers are stored, and must not change.
const (
	tagUndefined = iota
	tagNull
	tagBool
	tagInt
	tagFloat // IEEE 754 bits
	tagString
	tagUTF16  // code units, for a string with an unpaired surrogate
	tagBigInt // hexadecimal digits
	tagAgain  // index of an object that was already saved

	// References to objects that exist in every VM. The tag is followed by the object's name and a
	// member name.
	tagProvided
	tagBuiltin
	tagCode

	// Go values that nk functions return.
	tagGoTime
	tagGoBytes

	// Copied objects, whose properties are stored later. The comments say what follows the tag.
	tagObject
	tagArray  // length
	tagBuffer // content
	tagNew    // an index into constructors, and the list of arguments
)

// constructors lists the built-in classes whose instances are restored by calling the class.
var constructors = []string{"Map", "Set", "Date", "RegExp", "Error", "DataView", "Int8Array",
	"Uint8Array", "Uint8ClampedArray", "Int16Array", "Uint16Array", "Int32Array", "Uint32Array",
	"Float32Array", "Float64Array", "BigInt64Array", "BigUint64Array"}

// The flags of a property.
const (
	writable = 1 << iota
	configurable
	enumerable
	accessor
)

// failure is the panic value that ends saving or restoring.
type failure struct{ error }

// catch turns a failure into an error. Defer it.
func catch(err *error) {
	p := recover()
	if f, ok := p.(failure); ok {
		*err = f.error
	} else if p != nil {
		panic(p)
	}
}
