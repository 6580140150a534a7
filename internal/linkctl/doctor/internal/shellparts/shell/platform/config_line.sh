LC_ALL=C awk '{{config_line.awk}}'
