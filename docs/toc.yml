- name: Overview
  href: index.md
- name: Guide
  href: runbooks/
- name: Cmdlets
  href: cmdlets/
  topicHref: cmdlets/index.md
- name: Project
  href: project/
