declare namespace nkruntime {}
