class_name ThrongValue
extends ThrongResult
## A game's own data, from a function, a match's call or storage.

## The decoded JSON, or null if there is none. Numbers without a decimal point are of type int.
var value: Variant
## A stored object's version, for a conditional save.
var version := ""
