<superblock uuid="" time="2" transaction="8" version="2" data_block_size="128" nr_data_blocks="0">
  <device dev_id="1" mapped_blocks="21" transaction="0" creation_time="0" snap_time="1">
    <range_mapping origin_begin="3" data_begin="0" length="20" time="0"/>
    <single_mapping origin_block="100" data_block="21" time="0"/>
  </device>
  <device dev_id="2" mapped_blocks="1" transaction="1" creation_time="0" snap_time="2">
    <single_mapping origin_block="0" data_block="20" time="0"/>
  </device>
</superblock>
