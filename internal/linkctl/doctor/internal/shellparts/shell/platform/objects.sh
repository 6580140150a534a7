objects=
