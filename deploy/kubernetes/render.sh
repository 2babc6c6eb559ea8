#!/bin/bash
# Prints meerkat.yaml. Run this after a change of the chart: render.sh >meerkat.yaml
echo '# An ensemble of three members. Generated from the Helm chart by render.sh.'
exec helm template meerkat "$(dirname "$0")/../helm/meerkat" --set image.tag=latest
