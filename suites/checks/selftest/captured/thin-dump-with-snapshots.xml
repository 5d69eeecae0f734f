<superblock uuid="" time="4" transaction="10" version="2" data_block_size="128" nr_data_blocks="0">
  <def name="29">
    <range_mapping origin_begin="3" data_begin="0" length="20" time="0"/>
    <single_mapping origin_block="100" data_block="21" time="0"/>
  </def>
  <def name="30">
    <single_mapping origin_block="0" data_block="20" time="0"/>
  </def>
  <device dev_id="1" mapped_blocks="21" transaction="0" creation_time="0" snap_time="3">
    <ref name="29"/>
  </device>
  <device dev_id="2" mapped_blocks="1" transaction="1" creation_time="0" snap_time="4">
    <ref name="30"/>
  </device>
  <device dev_id="3" mapped_blocks="21" transaction="8" creation_time="3" snap_time="3">
    <ref name="29"/>
  </device>
  <device dev_id="4" mapped_blocks="1" transaction="9" creation_time="4" snap_time="4">
    <ref name="30"/>
  </device>
</superblock>
