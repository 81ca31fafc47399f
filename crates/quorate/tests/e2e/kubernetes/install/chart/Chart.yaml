apiVersion: v2
name: stand-in
description: Quorate's test chart. It has the object names and the HTTP interface that the Cloudpods definition uses.
version: 1.0.0
