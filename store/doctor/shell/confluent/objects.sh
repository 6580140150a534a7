objects='{{objects.awk}}'
