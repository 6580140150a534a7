generator:
  features:
    disable_all: true # no client and no server, only the types with their decoders
